// Prints Avro or Protobuf values as JSON with avsc or protobufjs, as a user's own script would.
// Usage: kcat -C -f '%R%s' | node decode-values.cjs SCHEMA_FILE [ID]
const { readFileSync, writeSync } = require('node:fs')

const [file, wantedId] = process.argv.slice(2)
const text = readFileSync(file, 'utf8')

function avroDecoder() {
  const type = require('avsc').Type.forSchema(JSON.parse(text))
  return (value) => type.fromBuffer(value.subarray(5))
}

function protobufDecoder() {
  const type = require('protobufjs').parse(text).root.lookupType('Event')
  return (value) => type.toObject(type.decode(value.subarray(6)), { longs: Number, defaults: true })
}

const decode = file.endsWith('.proto') ? protobufDecoder() : avroDecoder()
let rest = Buffer.alloc(0)
process.stdin.on('data', (chunk) => {
  rest = Buffer.concat([rest, chunk])
  let lines = ''
  let at = 0
  while (at + 4 <= rest.length && at + 4 + rest.readInt32BE(at) <= rest.length) {
    const end = at + 4 + rest.readInt32BE(at)
    const event = decode(rest.subarray(at + 4, end))
    if (wantedId === undefined || event.id === Number(wantedId))
      lines += `${JSON.stringify(event)}\n`
    at = end
  }
  rest = rest.subarray(at)
  writeSync(1, lines)
})
