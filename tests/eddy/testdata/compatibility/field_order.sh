#!/usr/bin/env bash
# An echo node without a JSON parser. It expects the fields in the order in which Maelstrom writes them.
envelope='^\{"id":[0-9]+,"src":("[^"]*"),"dest":("[^"]*"),"body":.*"msg_id":([0-9]+)'
echo_field='"echo":"[^"]*"'
while read -r line && [[ $line =~ $envelope ]]; do
  client=${BASH_REMATCH[1]} node=${BASH_REMATCH[2]} id=${BASH_REMATCH[3]} fields='"type":"init_ok"'
  [[ $line =~ $echo_field ]] && fields='"type":"echo_ok",'${BASH_REMATCH[0]}
  printf '{"src":%s,"dest":%s,"body":{%s,"in_reply_to":%s}}\n' "$node" "$client" "$fields" "$id"
done
