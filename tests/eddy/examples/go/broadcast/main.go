// A broadcast node that sends each value to the other nodes until they acknowledge it.
package main

import (
	"time"

	"example/maelstrom"
)

type delivery struct {
	peer  string
	value any
}

func main() {
	node := maelstrom.NewNode()
	values := map[any]bool{}
	unacknowledged := map[delivery]bool{}

	node.Handle("topology", func(request maelstrom.Message) {
		node.Reply(request, maelstrom.Body{"type": "topology_ok"})
	})
	node.Handle("read", func(request maelstrom.Message) {
		messages := []any{}
		for value := range values {
			messages = append(messages, value)
		}
		node.Reply(request, maelstrom.Body{"type": "read_ok", "messages": messages})
	})
	node.Handle("broadcast", func(request maelstrom.Message) {
		value := request.Body["message"]
		values[value] = true
		for _, peer := range node.Peers {
			unacknowledged[delivery{peer, value}] = true
			node.Send(peer, maelstrom.Body{"type": "share", "value": value})
		}
		node.Reply(request, maelstrom.Body{"type": "broadcast_ok"})
	})
	node.Handle("share", func(message maelstrom.Message) {
		value := message.Body["value"]
		values[value] = true
		node.Send(message.Src, maelstrom.Body{"type": "share_ok", "value": value})
	})
	node.Handle("share_ok", func(message maelstrom.Message) {
		delete(unacknowledged, delivery{message.Src, message.Body["value"]})
	})
	node.Every(time.Second, func() {
		for d := range unacknowledged {
			node.Send(d.peer, maelstrom.Body{"type": "share", "value": d.value})
		}
	})
	node.Run()
}
