// Usage: node bare-log.js DIRECTORY
// The baseline for Fetch. Appends each topic's batches to a file and serves fetches from it as soon as data
// is available. Assumes that all batches of a topic have the same size. Sends its port to the parent.
import { openSync, readSync, writeSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { FrameReader } from '../../../src/network/frame-reader.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { decodeRequestHeader, encodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { decode } from '../../../src/protocol/codec/index.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { FETCH_BYTES, RECORDS_PER_BATCH } from '../load/loads.ts'

interface Topic {
  readonly file: number
  batchBytes: number
  endBytes: number
  /** Fetches waiting at the end of the log. */
  waiting: (() => void)[]
}

const [directory] = process.argv.slice(2)
const topics = new Map<string, Topic>()
const idle: Buffer[] = []

function topicOf(name: string): Topic {
  let topic = topics.get(name)
  if (topic === undefined) {
    const file = openSync(join(directory!, `${name}.log`), 'w+')
    topic = { file, batchBytes: 0, endBytes: 0, waiting: [] }
    topics.set(name, topic)
  }
  return topic
}

function produce(socket: Socket, version: number, frame: Buffer, bodyOffset: number): void {
  const { topicData } = decode(ProduceRequest, version, frame, bodyOffset).value
  const [{ name, partitionData }] = topicData as [(typeof topicData)[0]]
  const batch = partitionData[0]!.records!
  const topic = topicOf(name)
  topic.batchBytes ||= batch.length
  writeSync(topic.file, batch, 0, batch.length, topic.endBytes)
  topic.endBytes += batch.length
  const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 0 }]
  const body = { responses: [{ name, partitionResponses }] }
  socket.write(Buffer.concat(encodeResponseFrame(ProduceResponse, version, 1, body)))
  for (const respond of topic.waiting.splice(0)) respond()
}

function fetch(socket: Socket, version: number, frame: Buffer, bodyOffset: number): void {
  const { topics: requested } = decode(FetchRequest, version, frame, bodyOffset).value
  const name = requested[0]!.topic
  const topic = topicOf(name)
  const from = (requested[0]!.partitions[0]!.fetchOffset / RECORDS_PER_BATCH) * topic.batchBytes
  const respond = (): void => {
    const buffer = idle.pop() ?? Buffer.allocUnsafeSlow(FETCH_BYTES)
    const length = readSync(topic.file, buffer, 0, FETCH_BYTES, from)
    const records = buffer.subarray(0, length)
    const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 0, records }]
    const body = { responses: [{ topic: name, partitions }] }
    const pieces = encodeResponseFrame(FetchResponse, version, 1, body)
    socket.cork()
    for (const piece of pieces) socket.write(piece)
    socket.write('', () => idle.push(buffer))
    socket.uncork()
  }
  if (from < topic.endBytes) respond()
  else topic.waiting.push(respond)
}

function serve(socket: Socket): void {
  const reader = new FrameReader(FETCH_BYTES)
  socket.on('data', (bytes: Buffer) => {
    reader.push(bytes, (frame) => {
      const { header, bodyOffset } = decodeRequestHeader(frame)
      const handle = header.requestApiKey === ApiKey.Produce ? produce : fetch
      handle(socket, header.requestApiVersion, frame, bodyOffset)
    })
  })
  socket.on('error', () => socket.destroy())
}

const server = createServer({ noDelay: true }, serve)
server.listen(0, '127.0.0.1', () => process.send!((server.address() as AddressInfo).port))
