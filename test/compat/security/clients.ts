import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { javaCommand } from '../../support/clients/java.js'
import { type RunOptions, run } from '../../support/run.js'
import { type Teardown, temporaryDirectory } from '../../support/teardown.js'
import type { Case } from './cases.js'

/** By the names of cases what a client saw. */
export type Seen = Readonly<Record<string, string>>
type Client = (cases: readonly Case[]) => Promise<Seen>

const BUILD_TIMEOUT_MS = 300_000
const TIMEOUT_MS = 120_000
const sources = 'test/compat/security'

/** What is the same in every run: without addresses, times, and the words of a TLS library. */
const stable = (seen: string): string =>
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
        // librdkafka says it in two ways, and either may come first.
        .replace(/^SSL handshake failed: /, '')

/** A program that reads the cases from standard input and prints what it saw as JSON. */
const program =
  (command: string, args: readonly string[], options: RunOptions = {}): Client =>
  async (cases) => {
    const input = JSON.stringify(cases)
    const { code, stdout, stderr } = await run(command, args, {
      ...{ timeoutMs: TIMEOUT_MS, input },
      ...options,
    })
    // librdkafka's threads that still try TLS may crash their process while it exits, when all has been said.
    const hasSaidAll = code === 0 || (code === null && stdout.endsWith('}'))
    if (!hasSaidAll) throw new Error(`${command} ${args.join(' ')} ended with ${code}: ${stderr}`)
    const seen: Seen = JSON.parse(stdout)
    return Object.fromEntries(Object.entries(seen).map(([name, what]) => [name, stable(what)]))
  }

/** The clients by name; what has to be compiled is compiled. */
export async function clientsOf(t: Teardown): Promise<Record<string, Client>> {
  const directory = temporaryDirectory(t)
  const go = join(directory, 'compat')
  const options = { cwd: 'test/compat/go', timeoutMs: BUILD_TIMEOUT_MS }
  const built = await run('go', ['build', '-o', go, '.'], options)
  if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)
  const node22 = ['-y', '--prefer-offline', '-p', 'node@22', 'node']
  const { command, args } = javaCommand(directory, `${sources}/Logins.java`, [])
  return {
    kafkajs: program(process.execPath, [`${sources}/kafkajs.mjs`]),
    '@platformatic/kafka': program('npx', [...node22, `${sources}/platformatic.mjs`]),
    // Each of its clients keeps a thread of Node's.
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
      const saw = await Promise.all(cases.filter(kcatHas).map((each) => kcat(each, directory)))
      return Object.fromEntries(saw)
    },
  }
}

/**
 * It makes no tokens but unsecured ones, which are always valid. With SCRAM, that of Debian 12 can't log in to
 * Apache Kafka either.
 */
const kcatHas = ({ name, token, mechanism }: Case): boolean =>
  !mechanism?.startsWith('SCRAM') && (token === undefined || /^OAUTHBEARER at [A-Z]+$/.test(name))

async function kcat(given: Case, directory: string): Promise<[string, string]> {
  const { name, bootstrap, tls, mechanism, topic, group, timeoutMs } = given
  const protocol = `${mechanism ? 'sasl_' : ''}${tls ? 'ssl' : 'plaintext'}`
  const settings = {
    'security.protocol': protocol,
    'ssl.ca.location': tls?.authority,
    'ssl.certificate.location': tls?.certificate,
    'ssl.key.location': tls?.key,
    'sasl.mechanism': mechanism,
    ...(given.token === undefined
      ? { 'sasl.username': given.username, 'sasl.password': given.password }
      : {
          'enable.sasl.oauthbearer.unsecure.jwt': 'true',
          'sasl.oauthbearer.config': `principal=${given.username}`,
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
  const complaint = stderr.split('\n').find((line) => /FAIL|ERROR|failed/.test(line)) ?? stderr
  return [name, stable(complaint.replace(/^% .*message.*?: /, ''))]
}
