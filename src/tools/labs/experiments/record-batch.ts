import { batchAt, batchesOf, buildBatch, lastOffset } from '../../../protocol/records/index.ts'
import { fileName } from '../../../storage/file-names.ts'
import { annotateBatches } from '../../capture/annotate/batches.ts'
import { offsetIndex } from '../../capture/decode/entries.ts'
import { explainBytes } from '../../capture/explain/explain.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { dump, fieldOf, fieldsOf, request, splice } from '../wire/frame.ts'
import { sendBytes, sent } from '../wire/send.ts'

const TOPIC = 'orders'

function produce(batch: Buffer): Buffer {
  const partitionData = [{ index: 0, records: { base64: batch.toString('base64') } }]
  return request('Produce', 9, {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: TOPIC, partitionData }],
  })
}

const annotateBatch = (bytes: Buffer) => ({
  bytes,
  parts: explainBytes(bytes, (run) =>
    annotateBatches(run, { kind: 'records', topic: TOPIC, mayBeTruncated: false }),
  ),
})

export const recordBatch: Lab = {
  name: 'record-batch',
  title: 'A record batch, from the request to the segment file',
  summary:
    "By default, the broker stores the producer's batch, and sets only baseOffset and partitionLeaderEpoch. The CRC-32C covers the bytes after it, so it stays valid. Records use zigzag varints. A sparse index maps offsets to file positions.",
  introduction: [
    'Records travel in batches: a 61-byte header, followed by the records. Produce requests, segment files and Fetch responses all use this format.',
  ],
  settings: [
    {
      name: 'index.interval.bytes',
      description: 'Log bytes between two index entries',
      values: ['4096', '2048'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.format, DOCS.topicConfigs],
  steps: (stage, settings) => {
    const { cluster } = stage
    const batch = buildBatch({
      timestamp: cluster.clock.now(),
      records: [{ value: Buffer.from('tea') }],
    })
    const read = (suffix: string) =>
      cluster.parts.nodes[0]!.disk.readFile(
        `${cluster.logOf(0, TOPIC)!.directory}/${fileName(0, suffix)}`,
      )!
    const lastStored = (log = read('.log')) =>
      annotateBatch(batchAt(log, [...batchesOf(log)].at(-1)!))
    return [
      {
        narration:
          'We produce the value tea without a key. Unlike compact lengths, the varints in a record are signed. They use zigzag encoding: 0, -1, 1, -2 become 0, 1, 2, 3.',
        prediction: {
          question: 'Which byte encodes the value length 3?',
          choices: ['03', '04', '06'],
        },
        run: async () => {
          await stage.createTopic(TOPIC, [[0]], settings)
          const delivery = await sendBytes(stage, produce(batch))
          return [
            dump(`The batch in the request, ${batch.length} bytes`, annotateBatch(batch)),
            sent(delivery, 'Add 12 to batchLength, so that it counts the whole batch.'),
            answer(`${fieldOf(lastStored(), /valueLength/)?.hex}`),
            claim(
              'batchLength excludes 12 bytes: baseOffset and itself.',
              fieldOf(lastStored(), /batchLength/)?.value === read('.log').length - 12,
            ),
          ]
        },
      },
      {
        narration:
          'We change tea to sea, and keep the crc. It is a CRC-32C (Castagnoli), not the CRC-32 of zlib, and covers everything from attributes to the end of the batch.',
        prediction: yesOrNo('Does the broker store the batch?'),
        run: async () => {
          const before = read('.log').length
          const delivery = await sendBytes(
            stage,
            splice(produce(batch), /\.value$/, 1, [...Buffer.from('s')]),
          )
          return [
            dump('Request', delivery.request, /^crc|\.value$/),
            sent(
              delivery,
              'Change the value back to 74 65 61, and change partitionLeaderEpoch instead.',
            ),
            answer(read('.log').length > before),
            claim(
              'The frame is valid, so the client gets an error code.',
              `${delivery.errors}` === 'CORRUPT_MESSAGE',
            ),
          ]
        },
      },
      {
        narration:
          'We send the original batch again, and compare it with the end of the segment file.',
        prediction: yesOrNo('The broker writes the offset into the batch. Does the crc change?'),
        run: async () => {
          await sendBytes(stage, produce(batch))
          const original = fieldsOf(annotateBatch(batch))
          const changed = fieldsOf(lastStored()).flatMap(({ name, hex, value }, at) =>
            hex === original[at]?.hex ? [] : [[name, `${original[at]?.value}`, `${value}`]],
          )
          const names = changed.map(([name]) => name)
          return [
            dump(
              `Last batch in ${fileName(0, '.log')}`,
              lastStored(),
              /^(baseOffset|batchLength|partition|magic|crc)/,
            ),
            table(['CHANGED FIELD', 'SENT', 'STORED'], changed),
            answer(names.includes('crc')),
            claim(
              'Only two fields differ, and both precede the crc.',
              `${names}` === 'baseOffset,partitionLeaderEpoch',
            ),
            text(
              "The broker does compute a new crc if the topic has message.timestamp.type=LogAppendTime, or a compression.type that changes the producer's codec.",
            ),
          ]
        },
      },
      {
        narration:
          'We produce ten batches of about 1 KB, and read the offset index. In between, we restart the broker, because samsa writes the index file only when it closes a segment.',
        prediction: yesOrNo('Does the index have an entry for each batch?'),
        run: async () => {
          for (let count = 0; count < 10; count++)
            await stage.send('lab', TOPIC, ['x'.repeat(1000)])
          await cluster.brokers[0]!.stop()
          await cluster.brokers[0]!.start()
          await cluster.waitForLeader(TOPIC)
          const [log, bytes] = [read('.log'), read('.index')]
          const entries = Array.from(
            { length: bytes.length / offsetIndex.size },
            (_, at) => at * offsetIndex.size,
          )
          const parts = explainBytes(bytes, (run) => {
            for (const at of entries.keys()) offsetIndex.read(run, `[${at}]`, 0)
          })
          const batches = [...batchesOf(log)].length
          return [
            dump(fileName(0, '.index'), { bytes, parts }),
            answer(entries.length === batches),
            claim(
              `${batches} batches have ${entries.length} entries. Each has the last offset of a batch, relative to the file name, and the position where that batch starts.`,
              entries.length > 0 &&
                entries.every(
                  (at) => lastOffset(log, bytes.readInt32BE(at + 4)) === bytes.readInt32BE(at),
                ),
            ),
            text(
              `The broker adds an entry after more than ${settings['index.interval.bytes']} bytes (index.interval.bytes). To find an offset, it takes the last entry at or below it, and scans the batches from there.`,
            ),
          ]
        },
      },
    ]
  },
}
