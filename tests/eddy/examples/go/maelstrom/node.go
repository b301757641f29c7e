// Package maelstrom connects a program to Maelstrom or eddy. Messages are lines of JSON on standard
// input and output; the log goes to standard error.
package maelstrom

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"strings"
	"sync"
	"time"
)

// A Body has a "type" and that type's fields.
type Body map[string]any

type Message struct {
	ID   int64  `json:"id,omitempty"` // in the order of sending
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// A Node runs one handler or timer at a time, so they need no locks.
type Node struct {
	ID    string
	Peers []string // all other nodes

	running  sync.Mutex
	initID   int64
	handlers map[string]func(Message)
	output   *json.Encoder
}

func NewNode() *Node {
	n := &Node{handlers: map[string]func(Message){}, output: json.NewEncoder(os.Stdout)}
	n.Handle("init", n.init)
	return n
}

// Handle sets the handler for messages of a type.
func (n *Node) Handle(messageType string, handler func(Message)) {
	n.handlers[messageType] = handler
}

// Every calls f once per period.
func (n *Node) Every(period time.Duration, f func()) {
	go func() {
		for range time.Tick(period) {
			n.running.Lock()
			f()
			n.running.Unlock()
		}
	}()
}

func (n *Node) Send(dest string, body Body) {
	if err := n.output.Encode(Message{Src: n.ID, Dest: dest, Body: body}); err != nil {
		log.Fatal(err)
	}
}

func (n *Node) Reply(request Message, body Body) {
	body["in_reply_to"] = request.Body["msg_id"]
	n.Send(request.Src, body)
}

// Run handles messages until standard input ends.
func (n *Node) Run() {
	input := json.NewDecoder(os.Stdin)
	input.UseNumber() // keeps large numbers exact
	for {
		var message Message
		if err := input.Decode(&message); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		if strings.HasPrefix(message.Src, "c") && message.ID != 0 && message.ID < n.initID {
			continue // sent before a restart: its client may have left
		}
		messageType, _ := message.Body["type"].(string)
		handler, ok := n.handlers[messageType]
		if !ok {
			log.Fatalf("no handler for messages of type %q", messageType)
		}
		n.running.Lock()
		handler(message)
		n.running.Unlock()
	}
}

func (n *Node) init(request Message) {
	n.ID = request.Dest
	n.initID = request.ID
	for _, id := range request.Body["node_ids"].([]any) {
		if id != n.ID {
			n.Peers = append(n.Peers, id.(string))
		}
	}
	n.Reply(request, Body{"type": "init_ok"})
}
