// A broadcast node with the obvious bug: it sends each value to the other nodes only once.
package main

import "example/maelstrom"

func main() {
	node := maelstrom.NewNode()
	values := []any{}

	node.Handle("topology", func(request maelstrom.Message) {
		node.Reply(request, maelstrom.Body{"type": "topology_ok"})
	})
	node.Handle("read", func(request maelstrom.Message) {
		node.Reply(request, maelstrom.Body{"type": "read_ok", "messages": values})
	})
	node.Handle("broadcast", func(request maelstrom.Message) {
		value := request.Body["message"]
		values = append(values, value)
		for _, peer := range node.Peers {
			node.Send(peer, maelstrom.Body{"type": "share", "value": value})
		}
		node.Reply(request, maelstrom.Body{"type": "broadcast_ok"})
	})
	node.Handle("share", func(message maelstrom.Message) {
		values = append(values, message.Body["value"])
	})
	node.Run()
}
