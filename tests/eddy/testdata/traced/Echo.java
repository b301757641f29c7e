import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;

/** Replies after a random time, and nodes send each other random numbers. */
class Echo {
  static String me = "";

  static String field(String line, String name) {
    Matcher matcher = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(line);
    return matcher.find() ? matcher.group(1) : "";
  }

  static synchronized void send(String dest, String body) {
    System.out.println("{\"src\":\"" + me + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
  }

  public static void main(String[] arguments) {
    ScheduledExecutorService later = Executors.newScheduledThreadPool(4);
    Scanner lines = new Scanner(System.in);
    while (lines.hasNextLine()) {
      String line = lines.nextLine();
      String src = field(line, "src");
      String id = "\"in_reply_to\":" + field(line, "msg_id");
      switch (field(line, "type")) {
        case "init":
          me = field(line, "node_id");
          send(src, "\"type\":\"init_ok\"," + id);
          String peer = me.equals("n0") ? "n1" : "n0";
          later.scheduleAtFixedRate(
              () -> send(peer, "\"type\":\"noise\",\"value\":" + Math.random()), 100, 100,
              TimeUnit.MILLISECONDS);
          break;
        case "echo":
          String reply = "\"type\":\"echo_ok\",\"echo\":\"" + field(line, "echo") + "\"," + id;
          later.schedule(() -> send(src, reply), ThreadLocalRandom.current().nextInt(20),
              TimeUnit.MILLISECONDS);
          break;
        default:
      }
    }
    System.exit(0);
  }
}
