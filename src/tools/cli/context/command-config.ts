import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { readNamedFile } from '../../../env/disk/host-files.ts'
import { resolveConfigVariables } from '../../../metadata/config/config-providers.ts'
import { parseProperties } from '../../../protocol/java/properties.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import { parseLibrdkafkaProperties } from '../../cluster-client/login/librdkafka-properties.ts'
import type { CommandSyntax, UncheckedArguments } from '../parsing/parser.ts'
import { printError } from '../terminal/terminal.ts'

/** Kafka client settings, as in a `--command-config` file. */
export type ClientProperties = ReadonlyMap<string, string>

/** Reads the file of a Java or librdkafka client. @throws Error with a user-facing message that never quotes the file's content */
export function readClientConfig(file: string): ClientProperties {
  try {
    const text = textOrLatin1(readNamedFile(absolutePath(file)))
    const properties = parseLibrdkafkaProperties(text) ?? parseProperties(text)
    if (!properties.has('config.providers')) return properties
    return resolveConfigVariables(properties, { warn: (_, message) => printError(message) })
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reason = code === 'ENOENT' ? 'no such file' : message
    throw new Error(`--command-config ${file}: ${reason}`, { cause: error })
  }
}

/** Reports an `isolation.level` that differs from the one with which a command reads records. */
export function isolationWarning(
  properties: ClientProperties,
  { options = {} }: CommandSyntax,
  { has }: UncheckedArguments,
): string | undefined {
  const given = properties.get('isolation.level')?.trim().toLowerCase()
  const used = has('uncommitted') ? 'read_uncommitted' : 'read_committed'
  const readsRecords = 'on-corrupt' in options
  if (!readsRecords || given === undefined || given === used) return undefined
  const fact = `isolation.level in --command-config has no effect, and this command uses ${used}`
  if (!('uncommitted' in options)) return fact
  return `${fact}. To change that, ${has('uncommitted') ? 'omit' : 'add'} --uncommitted`
}
