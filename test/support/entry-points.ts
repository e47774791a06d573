// Loads a data file through each entry point, and follows the advice of a refusal as a user would.
import { deepStrictEqual } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '../../src/env/logger.ts'
import { startBroker, type TopicSeed } from '../../src/index.ts'
import { runCommand } from '../../src/tools/cli/run.ts'
import type { CheckedFile, FileResult } from '../../src/tools/console/topics/import-route.ts'
import { flagOf, type RowOptions } from '../../src/tools/record-io/read/row-options.ts'
import { collectStderr } from './stderr.ts'
import { type Teardown, temporaryDirectory } from './teardown.ts'

/** The topic that receives all records. */
export const TOPIC = 't'
/** Records with an earlier timestamp have it from their file. */
const RECENT_MS = 1.6e12

export interface DataFile {
  /** The name without the topic, such as `csv.gz`. */
  readonly suffix: string
  readonly content: string | Buffer
  readonly options?: RowOptions | undefined
}

export interface Outcome {
  /** The written records as `KEY VALUE`, followed by `NAME=VALUE` for each header and by an old `@TIMESTAMP`. */
  readonly records: readonly string[]
  /** The error or the warnings. It is empty after a clean load. */
  readonly message: string
  /** Each function follows one piece of advice. */
  readonly advice: readonly (() => Promise<Outcome>)[]
}

export type EntryPoint = (file: DataFile) => Promise<Outcome>

const wordsOf = (command: string): string[] =>
  command.match(/(?:'[^']*'|\S)+/g)!.map((word) => word.replaceAll("'", ''))

/** Starts a broker, and returns its entry points. */
export async function startEntryPoints(t: Teardown) {
  const warnings: string[] = []
  const broker = await startBroker({
    controlPort: 0,
    logger: { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) },
    config: { 'log.retention.ms': '-1' },
    seed: { topics: { [TOPIC]: {} } },
  })
  t.teardown(() => broker.close())
  const directory = temporaryDirectory(t)
  const bootstrap = ['--bootstrap', broker.bootstrapServers]
  const control = ['--control', broker.controlUrl!]
  let nextOffset = 0

  function save(name: string, content: string | Buffer): string {
    writeFileSync(join(directory, name), content)
    return join(directory, name)
  }
  const pathOf = ({ suffix, content }: DataFile): string => save(`${TOPIC}.${suffix}`, content)

  async function outcomeOf(
    load: Promise<unknown>,
    adviceIn: (message: string) => Outcome['advice'],
  ): Promise<Outcome> {
    const error = await load.then(
      () => '',
      ({ message }: Error) => message,
    )
    const stored = await broker.topic(TOPIC).records({ from: nextOffset })
    nextOffset += stored.length
    const records = stored.map(({ key, value, headers, timestampMs }) =>
      [
        `${key} ${value}`,
        ...headers.map(({ name, value }) => `${name}=${value}`),
        ...(timestampMs < RECENT_MS ? [`@${timestampMs}`] : []),
      ].join(' '),
    )
    return { records, message: error + warnings.splice(0).join('\n'), advice: adviceIn(error) }
  }

  /** Runs a command. Its advice is another command, a seed, or a change of the topic `seeded`. */
  function samsa([name, ...args]: readonly string[], seeded?: TopicSeed): Promise<Outcome> {
    // Without an address, the command would connect to the default port.
    if (!args.includes(bootstrap[1]!) && !args.includes(control[1]!))
      throw new Error(`the command does not name the broker: ${name} ${args.join(' ')}`)
    const notify = (line: string): void => void (/warning/.test(line) && warnings.push(line))
    const stderr: string[] = []
    const running = collectStderr(stderr, () =>
      runCommand(name!, args, {}, undefined, { notify, printStderr: notify }),
    ).then(() => assertPrinted(stderr, name === 'seed' ? warnings : []))
    return outcomeOf(running, (message) => [
      ...[...message.matchAll(/run: samsa (.*)/g)].map((found) => () => samsa(wordsOf(found[1]!))),
      ...[...message.matchAll(/, add (--[\w-]+(?: [\w-]+)?)/g)].map(
        (found) => () => samsa([name!, ...args, ...wordsOf(found[1]!)]),
      ),
      ...advisedTopics(message, seeded).map((topic) => () => upload(topic)),
    ])
  }

  const topicOf = (file: DataFile): TopicSeed => ({ file: pathOf(file), ...file.options })

  const seed = (given: TopicSeed | string): Promise<Outcome> => {
    const topic = typeof given === 'string' ? undefined : given
    return outcomeOf(broker.seed(topic ? { topics: { [TOPIC]: topic } } : `${given}`), (message) =>
      advisedTopics(message, topic).map((advised) => () => seed(advised)),
    )
  }

  function upload(topic: TopicSeed): Promise<Outcome> {
    const path = save('seed.json', JSON.stringify({ topics: { [TOPIC]: topic } }))
    return samsa(['seed', path, ...control], topic)
  }

  async function importInConsole(file: DataFile): Promise<Outcome> {
    const { suffix, content, options } = file
    const send = async (dryRun: boolean): Promise<FileResult> => {
      const base64 = Buffer.from(content).toString('base64')
      const response = await fetch(`${broker.controlUrl}/console/api/topics/${TOPIC}/import-file`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ name: `${TOPIC}.${suffix}`, base64, options, dryRun }),
      })
      const body = (await response.json()) as FileResult & { error: { message: string } }
      if (!response.ok) throw new Error(body.error.message)
      return body
    }
    const importing = send(false).then((result) =>
      warnings.push(...(result as CheckedFile).warnings),
    )
    const outcome = await outcomeOf(importing, () => [])
    // The page offers the readings of a preview.
    const preview = outcome.message === '' ? {} : await send(true).catch(() => ({}))
    const { readings = [] } = preview as { readings?: { options: RowOptions }[] }
    const advice = readings.map((each) => () => importInConsole({ ...file, ...each }))
    return { ...outcome, advice }
  }

  const flagsOf = ({ options = {} }: DataFile): string[] =>
    Object.entries(options).map(([name, value]) => `--${flagOf(name)}=${value}`)

  const withOptions: Readonly<Record<string, EntryPoint>> = {
    import: (file) => samsa(['import', TOPIC, pathOf(file), ...bootstrap, ...flagsOf(file)]),
    'seed with file': (file) => seed(topicOf(file)),
    upload: (file) => upload(topicOf(file)),
    console: importInConsole,
  }
  const withoutOptions: Readonly<Record<string, EntryPoint>> = {
    'seed path': (file) => seed(pathOf(file)),
    // As in the kits, text is sent to POST /seed, and other files are uploaded.
    'seed command': (file) => samsa(['seed', pathOf(file), ...control]),
  }
  const produce: EntryPoint = (file) =>
    samsa(['produce', TOPIC, '--file', pathOf(file), ...bootstrap, ...flagsOf(file)])
  return { broker, save, samsa, withOptions, withoutOptions, produce }
}

/** Throws unless a command has printed exactly the broker's warnings. Each has its own name for the file. */
function assertPrinted(stderr: readonly string[], logged: readonly string[]): void {
  const withoutSource = (warning: string): string => warning.split(': ').at(-1)!
  const printed = stderr.filter((line) => /warning/i.test(line))
  deepStrictEqual(printed.map(withoutSource), logged.map(withoutSource))
}

/** Returns the topic of each suggested seed, or else each suggested change of a topic. */
function advisedTopics(message: string, topic: TopicSeed | undefined): TopicSeed[] {
  const seeds = [...message.matchAll(/use that seed: (.*)/g)]
  const changes = [...message.matchAll(/add (.*) to the topic(?:, and remove (.*))?\./g)]
  return [
    ...seeds.map(([, seed]) => JSON.parse(seed!).topics[TOPIC]),
    ...changes.map(([, added, removed = '']) => {
      const kept = Object.entries(topic!).filter(([name]) => !removed.split(', ').includes(name))
      return { ...Object.fromEntries(kept), ...JSON.parse(`{${added}}`) }
    }),
  ]
}
