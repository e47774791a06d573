import { join } from 'node:path'
import { apacheKafkaHome } from '../../support/apache-kafka/apache-kafka.ts'
import { run } from '../../support/run.ts'

const TIMEOUT_MS = 300_000

/** Evaluates the inputs and returns Apache Kafka's results. */
export async function runApacheKafka(inputs: readonly unknown[]): Promise<unknown[]> {
  const libraries = join(apacheKafkaHome(), '*')
  const input = inputs.map((each) => JSON.stringify(each)).join('\n')
  const args = [
    ...['-Xmx300m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'],
    ...['-cp', libraries, 'test/compat/streams-tasks/StreamsReference.java'],
  ]
  const { code, stdout, stderr } = await run('java', args, { input, timeoutMs: TIMEOUT_MS })
  if (code !== 0) throw new Error(`java: ${code}: ${stderr}`)
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
}
