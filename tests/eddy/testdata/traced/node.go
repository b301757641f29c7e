// A node for broadcast, g-set and g-counter, with a bug of choice: the same ones as node.py.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

type object = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body object `json:"body"`
}

type sent struct {
	peer  string
	value any
}

var (
	bug            = "none"
	output, mutex  sync.Mutex
	id             string
	peers          []string
	lastID         float64
	callbacks      = map[float64]func(object){}
	seen           = map[any]bool{}
	unacknowledged = map[sent]bool{}
	total          float64
)

func send(dest string, body object) {
	line, _ := json.Marshal(message{id, dest, body})
	output.Lock()
	defer output.Unlock()
	fmt.Println(string(line))
}

func rpc(dest string, body object, callback func(object)) {
	lastID++
	body["msg_id"] = lastID
	callbacks[lastID] = callback
	send(dest, body)
}

func reply(request message, body object) {
	body["type"] = request.Body["type"].(string) + "_ok"
	body["in_reply_to"] = request.Body["msg_id"]
	send(request.Src, body)
}

func sendValue(to sent) {
	rpc(to.peer, object{"type": "spread", "value": to.value}, func(object) { delete(unacknowledged, to) })
}

func spread(value any) {
	if seen[value] {
		return
	}
	seen[value] = true
	for _, peer := range peers {
		unacknowledged[sent{peer, value}] = true
		sendValue(sent{peer, value})
	}
}

func repeat() {
	for range time.Tick(500 * time.Millisecond) {
		mutex.Lock()
		for each := range unacknowledged {
			sendValue(each)
		}
		mutex.Unlock()
	}
}

func store() {
	for range time.Tick(100 * time.Millisecond) {
		mutex.Lock()
		rpc("lin-kv", object{"type": "write", "key": id, "value": values()}, func(object) {})
		mutex.Unlock()
	}
}

func values() []any {
	list := []any{}
	for value := range seen {
		list = append(list, value)
	}
	return list
}

func addInStore(request message) {
	rpc("seq-kv", object{"type": "read", "key": "total"}, func(result object) {
		value, _ := result["value"].(float64)
		body := object{"type": "write", "key": "total", "value": value + request.Body["delta"].(float64)}
		rpc("seq-kv", body, func(object) { reply(request, object{}) })
	})
}

// Runs without the mutex, in a goroutine for each request.
func addInMemory(request message) {
	before := total
	fmt.Fprintln(os.Stderr, "adding to", before)
	total = before + request.Body["delta"].(float64)
	reply(request, object{})
}

func handle(request message) {
	body := request.Body
	if inReplyTo, ok := body["in_reply_to"].(float64); ok {
		callback := callbacks[inReplyTo]
		delete(callbacks, inReplyTo)
		callback(body)
		return
	}
	switch body["type"] {
	case "init":
		id = body["node_id"].(string)
		for _, node := range body["node_ids"].([]any) {
			if node != id {
				peers = append(peers, node.(string))
			}
		}
		if bug != "acks-early" {
			reply(request, object{})
			return
		}
		rpc("lin-kv", object{"type": "read", "key": id}, func(result object) {
			stored, _ := result["value"].([]any)
			for _, value := range stored {
				seen[value] = true
			}
			reply(request, object{})
		})
	case "broadcast":
		spread(body["message"])
		reply(request, object{})
	case "spread":
		spread(body["value"])
		reply(request, object{})
	case "add":
		if element, ok := body["element"]; ok {
			seen[element] = true
			reply(request, object{})
		} else if bug == "two-threads" {
			go addInMemory(request)
		} else {
			addInStore(request)
		}
	case "read":
		switch bug {
		case "two-threads":
			reply(request, object{"value": total})
		case "acks-early":
			reply(request, object{"value": values()})
		case "reads-then-writes":
			rpc("seq-kv", object{"type": "read", "key": "total"}, func(result object) {
				value, _ := result["value"].(float64)
				reply(request, object{"value": value})
			})
		default:
			reply(request, object{"messages": values()})
		}
	default:
		reply(request, object{})
	}
}

func main() {
	if len(os.Args) > 1 {
		bug = os.Args[1]
	}
	if bug == "none" {
		go repeat()
	} else if bug == "acks-early" {
		go store()
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		mutex.Lock()
		handle(request)
		mutex.Unlock()
	}
}
