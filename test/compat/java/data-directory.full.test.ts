// @tools kafka
// @weight 2
// @timeout 900

import { renameSync } from 'node:fs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { runTool, startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { dumpDataDirectory } from '../../support/apache-kafka/dump-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const HEAP = '384m'
const TOPIC = 'handed-over'
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
const RECORDS = 2000

const valuesOf = (writer: string) => Array.from({ length: RECORDS }, (_, i) => `${writer} ${i}`)

async function produce(bootstrap: string, values: readonly string[], codec: string): Promise<void> {
  const { code, stderr } = await runTool(
    'console-producer',
    ['--bootstrap-server', bootstrap, '--topic', TOPIC, '--compression-codec', codec],
    { input: `${values.join('\n')}\n` },
  )
  if (code !== 0) throw new Error(stderr)
}

/** All values in the topic, sorted. */
async function consume(bootstrap: string, count: number): Promise<string[]> {
  const { stdout } = await runTool('console-consumer', [
    ...['--bootstrap-server', bootstrap, '--topic', TOPIC, '--from-beginning'],
    ...['--max-messages', `${count}`, '--timeout-ms', '60000'],
  ])
  return stdout.trimEnd().split('\n').sort()
}

t.test('a data directory moves from a killed Apache Kafka to samsa and back', async (t) => {
  const directory = temporaryDirectory(t)
  const expected: string[] = []

  const first = await startApacheKafka({ directory, heap: HEAP })
  t.teardown(() => first.stop('SIGKILL'))
  for (const codec of CODECS) {
    const values = valuesOf(`kafka ${codec}`)
    await produce(first.bootstrapServers, values, codec)
    expected.push(...values)
  }
  await first.stop('SIGKILL')

  const broker = await startBroker({ profile: 'kafka', directory: first.dataDirectory })
  t.teardown(() => broker.close())
  t.strictSame(await consume(broker.bootstrapServers, expected.length), [...expected].sort())
  const samsaValues = valuesOf('samsa')
  await produce(broker.bootstrapServers, samsaValues, 'lz4')
  expected.push(...samsaValues)
  await broker.close()

  const dump = await dumpDataDirectory(first.dataDirectory)
  t.strictSame(dump.problems, [])
  t.ok(dump.records >= expected.length)

  const last = await startApacheKafka({ directory, heap: HEAP })
  t.teardown(() => last.stop('SIGKILL'))
  t.strictSame(await consume(last.bootstrapServers, expected.length), [...expected].sort())
  await last.stop()
})

t.test('no rollback of a reset deletes the records that Apache Kafka has written', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startApacheKafka({ directory, heap: HEAP })
  await first.stop()
  const options = { profile: 'kafka', directory: first.dataDirectory } as const
  const broker = await startBroker(options)
  await broker.topic(TOPIC).produce('before')
  await broker.reset()
  await broker.close()
  // The reset was killed before its last step.
  renameSync(`${options.directory}/samsa-undo`, `${options.directory}/samsa-undo.pending`)

  const kafka = await startApacheKafka({ directory, heap: HEAP })
  t.teardown(() => kafka.stop('SIGKILL'))
  await produce(kafka.bootstrapServers, ['kafka'], 'none')
  await kafka.stop('SIGKILL')

  await using last = await startBroker(options)
  t.strictSame(await consume(last.bootstrapServers, 1), ['kafka'])
  await last.undoReset()
  t.strictSame(await consume(last.bootstrapServers, 1), ['before'])
})
