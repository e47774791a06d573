import { namedPathType, readNamedFile } from '../../../env/disk/host-files.ts'
import { UsageError } from '../parsing/usage.ts'
import type { StartArguments } from '../start/options/arguments.ts'

export const SERVER_START = 'kafka-server-start'

/**
 * Translates `tool kafka-server-start` and `tool kafka-run-class kafka.Kafka` to `start`.
 *
 * @returns undefined for any other command line
 * @throws UsageError
 */
export function serverStartArguments([command, script, ...rest]: readonly string[]):
  | string[]
  | undefined {
  const tool = command === 'tool' && script?.replace(/\.sh$/, '')
  const mainClass = tool === 'kafka-run-class' ? rest.indexOf('kafka.Kafka') : -1
  if (tool !== SERVER_START && mainClass < 0) return undefined
  const [file, ...options] = rest.slice(mainClass + 1).filter((each) => each !== '-daemon')
  if (file === '--version') return ['tool', 'kafka-topics', file]
  if (file === undefined || file.startsWith('-')) {
    throw new UsageError(`usage: ${SERVER_START} [-daemon] FILE [--override KEY=VALUE]...`, 'tool')
  }
  return [
    ...['start', '--no-project', '--config', file],
    ...options.map((each) => each.replace(/^--override(?==|$)/, '--set')),
    ...(rest.includes('-daemon') ? ['--background'] : []),
  ]
}

/** Returns the lines of Kafka's log that test fixtures wait for. */
export async function kafkaReadyLines({
  configFile,
  settings,
}: StartArguments): Promise<readonly string[]> {
  const { startedLines } = await import('../start/options/container.ts')
  const file = namedPathType(configFile!) === 'file' ? readNamedFile(configFile!) : ''
  const text = [file, ...[...settings].map((pair) => pair.join('='))].join('\n')
  return startedLines([...text.matchAll(/^\s*(?:node|broker)\.id[\s=:]+(\d+)/gm)].at(-1)?.[1])
}
