#!/usr/bin/env node
// Replies after a random time, and nodes send each other random numbers.
let me = '', peers = []
const send = (dest, body) => process.stdout.write(JSON.stringify({src: me, dest, body}) + '\n')
require('readline').createInterface({input: process.stdin}).on('line', line => {
  const {src, body} = JSON.parse(line)
  const reply = {...body, type: body.type + '_ok', in_reply_to: body.msg_id}
  if (body.type === 'noise') return
  if (body.type !== 'init') return void setTimeout(() => send(src, reply), 20 * Math.random())
  me = body.node_id
  peers = body.node_ids.filter(id => id !== me)
  send(src, {type: 'init_ok', in_reply_to: body.msg_id})
  setInterval(() => peers.forEach(id => send(id, {type: 'noise', value: Math.random()})), 100)
})
