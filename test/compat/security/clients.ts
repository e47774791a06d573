import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { javaCommand } from '../../support/clients/java.ts'
import { type RunOptions, run } from '../../support/run.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import type { Case } from './cases.ts'

/** A client's results by case name. */
export type CaseResults = Readonly<Record<string, string>>
type Client = (cases: readonly Case[]) => Promise<CaseResults>

const BUILD_TIMEOUT_MS = 300_000
const TIMEOUT_MS = 120_000
const sources = 'test/compat/security'

/** Removes the parts that vary: addresses, durations and TLS library messages. */
const normalize = (seen: string): string =>
  /\balert\b|remote error: tls/.test(seen)
    ? 'a TLS alert'
    : seen
        .split('\n')[0]!
        .replace(/^%\d\|.*?\| /, '')
        .replace(/^\[thrd:.*?\]: /, '')
        .replace(/\w+:\/\/127\.0\.0\.1:\d+\/\w+: /, '')
        .replace(/ \(after \d+ms in state \w+\)/, '')
        .replace(/error:\w+:/, '')
        .replace(/\d\/\d brokers are down/, 'brokers are down')
        // librdkafka logs two variants of this error, in either order.
        .replace(/^SSL handshake failed: /, '')

/** Wraps a program that reads cases from standard input and prints results as JSON. */
const program =
  (command: string, args: readonly string[], options: RunOptions = {}): Client =>
  async (cases) => {
    const input = JSON.stringify(cases)
    const { code, stdout, stderr } = await run(command, args, {
      timeoutMs: TIMEOUT_MS,
      input,
      ...options,
    })
    // librdkafka threads that still retry TLS may crash the process during exit.
    const isOutputComplete = code === 0 || (code === null && stdout.endsWith('}'))
    if (!isOutputComplete)
      throw new Error(`${command} ${args.join(' ')} exited with ${code}: ${stderr}`)
    const seen: CaseResults = JSON.parse(stdout)
    return Object.fromEntries(Object.entries(seen).map(([name, what]) => [name, normalize(what)]))
  }

/** Compiles the clients and returns them by name. */
export async function buildClients(t: Teardown): Promise<Record<string, Client>> {
  const directory = temporaryDirectory(t)
  const go = join(directory, 'compat')
  const options = { cwd: 'test/compat/go', timeoutMs: BUILD_TIMEOUT_MS }
  const built = await run('go', ['build', '-o', go, '.'], options)
  if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)
  const { command, args } = javaCommand(directory, `${sources}/Logins.java`, [])
  return {
    kafkajs: program(process.execPath, [`${sources}/kafkajs.mjs`]),
    '@platformatic/kafka': program(process.execPath, [`${sources}/platformatic.mjs`]),
    // Each client occupies a libuv thread.
    'confluent-kafka (Node)': program(process.execPath, [`${sources}/confluent_node.mjs`], {
      env: { UV_THREADPOOL_SIZE: '64' },
    }),
    'confluent-kafka (Python)': program(process.env.SAMSA_TEST_PYTHON ?? 'python3', [
      `${sources}/confluent.py`,
    ]),
    'kafka-python': program(process.env.SAMSA_TEST_KAFKA_PYTHON ?? 'python3', [
      `${sources}/kafka_python.py`,
    ]),
    'franz-go': program(go, ['', 'franz-go', 'logins', '']),
    sarama: program(go, ['', 'sarama', 'logins', '']),
    Java: program(command, args),
    kcat: async (cases) => {
      const results = await Promise.all(
        cases.filter(kcatSupports).map((each) => kcat(each, directory)),
      )
      return Object.fromEntries(results)
    },
  }
}

/**
 * kcat creates only valid unsigned tokens. Debian 12's build also fails SCRAM against Apache Kafka.
 */
const kcatSupports = ({ name, token, mechanism }: Case): boolean =>
  !mechanism?.startsWith('SCRAM') && (token === undefined || /^OAUTHBEARER at [A-Z]+$/.test(name))

async function kcat(testCase: Case, directory: string): Promise<[string, string]> {
  const { name, bootstrap, tls, mechanism, topic, group, timeoutMs } = testCase
  const protocol = `${mechanism ? 'sasl_' : ''}${tls ? 'ssl' : 'plaintext'}`
  const settings = {
    'security.protocol': protocol,
    'ssl.ca.location': tls?.authority,
    'ssl.certificate.location': tls?.certificate,
    'ssl.key.location': tls?.key,
    'sasl.mechanism': mechanism,
    ...(testCase.token === undefined
      ? { 'sasl.username': testCase.username, 'sasl.password': testCase.password }
      : {
          'enable.sasl.oauthbearer.unsecure.jwt': 'true',
          'sasl.oauthbearer.config': `principal=${testCase.username}`,
        }),
    'auto.offset.reset': group && 'earliest',
  }
  const file = join(directory, `${name.replaceAll(/\W/g, '-')}.conf`)
  const lines = Object.entries(settings).filter(([, value]) => value !== undefined)
  writeFileSync(file, lines.map(([key, value]) => `${key}=${value}\n`).join(''))
  const what = group ? ['-c1', '-G', group, topic] : ['-P', '-t', topic]
  const args = ['-F', file, '-b', bootstrap, ...what]
  const { code, stderr } = await run('kcat', args, { input: 'kcat', timeoutMs })
  if (code === 0) return [name, group ? 'read' : 'written']
  const errorLine = stderr.split('\n').find((line) => /FAIL|ERROR|failed/.test(line)) ?? stderr
  return [name, normalize(errorLine.replace(/^% .*message.*?: /, ''))]
}
