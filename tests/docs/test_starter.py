#!/usr/bin/env python3
"""Runs the tutorial's Python starter, with a few handlers added as a reader would add them."""
import json
import pathlib
import re
import subprocess
import sys
import unittest

TUTORIAL = pathlib.Path(__file__).resolve().parents[2] / "TUTORIAL.md"
ADDITIONS = """
async def on_ask(request):
    reply(request, await rpc("n1", {"type": "question"}, request["body"]["timeout_s"]))

async def on_start_ticking(request):
    global tick
    async def tick():
        send("n1", {"type": "tick"})

"""


class StarterTest(unittest.TestCase):
    def setUp(self):
        starter = re.search(r"^```python\n(.*?)^```", TUTORIAL.read_text(), re.MULTILINE | re.DOTALL)[1]
        program = starter.replace("async def main", ADDITIONS + "async def main")
        self.node = subprocess.Popen([sys.executable, "-c", program], text=True,
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.deliver("c0", type="init", msg_id=1, node_id="n0", node_ids=["n0", "n1"])
        self.assertEqual(self.sent_to("c0"), {"type": "init_ok", "in_reply_to": 1})

    def tearDown(self):
        _, errors = self.node.communicate()
        self.assertEqual((self.node.returncode, errors), (0, ""))

    def deliver(self, src, **body):
        print(json.dumps({"src": src, "dest": "n0", "body": body}), file=self.node.stdin, flush=True)

    def sent_to(self, dest):
        """Returns the body of the node's next message, which must be for this destination."""
        message = json.loads(self.node.stdout.readline())
        self.assertEqual((message["src"], message["dest"]), ("n0", dest))
        return message["body"]

    def check_echo(self):
        self.deliver("c1", type="echo", msg_id=9, echo="hello")
        self.assertEqual(self.sent_to("c1"), {"type": "echo_ok", "echo": "hello", "in_reply_to": 9})

    def test_concurrent_rpcs_answer_their_own_clients(self):
        questions = {}
        for client in "c1", "c2":
            self.deliver(client, type="ask", msg_id=2, timeout_s=3600)
            questions[client] = self.sent_to("n1")["msg_id"]
        self.check_echo()
        for client in "c2", "c1":
            for _ in range(2):  # the network may duplicate a reply
                self.deliver("n1", type="answer", in_reply_to=questions[client], value=client)
            self.assertEqual(self.sent_to(client), {"type": "answer", "value": client, "in_reply_to": 2})

    def test_an_rpc_times_out_and_ignores_its_late_reply(self):
        self.deliver("c1", type="ask", msg_id=2, timeout_s=0.01)
        question = self.sent_to("n1")
        self.assertEqual(self.sent_to("c1")["code"], 0)
        self.deliver("n1", type="answer", in_reply_to=question["msg_id"])
        self.check_echo()

    def test_the_timer_repeats(self):
        self.deliver("c1", type="start_ticking")
        self.assertEqual([self.sent_to("n1"), self.sent_to("n1")], [{"type": "tick"}] * 2)


if __name__ == "__main__":
    unittest.main()
