#!/usr/bin/env ruby
# Replies after a random time, each request in a thread of its own, and nodes send each other random
# numbers. The threads that do so compete for a mutex, and Ruby spins while its holder sleeps.
require 'json'

$stdout.sync = true
me = ''
lock = Mutex.new
condition = ConditionVariable.new
send = ->(dest, body) { print({src: me, dest: dest, body: body}.to_json + "\n") }
$stdin.each_line do |line|
  request = JSON.parse(line)
  src, body = request.values_at('src', 'body')
  reply = body.merge('type' => body['type'] + '_ok', 'in_reply_to' => body['msg_id'])
  if body['type'] == 'init'
    me = body['node_id']
    peers = body['node_ids'] - [me]
    send.(src, {type: 'init_ok', in_reply_to: body['msg_id']})
    4.times do
      Thread.new do
        loop do
          lock.synchronize { condition.wait(lock, 0.1); sleep 0.001 }
          peers.each { |id| send.(id, {type: 'noise', value: rand}) }
        end
      end
    end
  elsif body['type'] != 'noise'
    Thread.new { sleep 0.02 * rand; send.(src, reply) }
  end
end
