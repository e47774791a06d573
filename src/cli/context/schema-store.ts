import { absolutePath } from '../../env/disk/absolute-path.js'
import { readNamedFile } from '../../env/disk/host-files.js'
import { silentLogger } from '../../env/logger.js'
import { systemClocks } from '../../env/time/clock.js'
import { Formats } from '../../schema-registry/formats.js'
import { SchemaRegistry } from '../../schema-registry/registry.js'
import { RemoteSchemas } from '../../schema-registry/remote-schemas.js'
import { textOf } from '../../util/text.js'
import type { Value } from '../parsing/options.js'
import { UsageError } from '../parsing/usage.js'
import type { CommandContext } from './command.js'

/** The schemas of the registry at `--schema-registry`, or else those in the `_schemas` topic. */
export interface SchemaStore {
  readonly schemas: SchemaRegistry | RemoteSchemas
  /** The caller must close this. */
  readonly formats: Formats
}

/** @throws UsageError for an invalid URL */
export async function openSchemaStore(
  call: CommandContext<{ 'schema-registry'?: Value }>,
): Promise<SchemaStore> {
  const url = call.value('schema-registry')
  if (url !== undefined)
    return { schemas: new RemoteSchemas(registryUrl(url)), formats: new Formats() }
  const { brokers } = await call.kafka()
  const options = { brokers: () => brokers, clocks: systemClocks, logger: silentLogger }
  const schemas = new SchemaRegistry(options)
  return { schemas, formats: schemas.formats }
}

/** @throws UsageError */
export function registryUrl(text: string, option = '--schema-registry'): string {
  const url = text.includes('://')
    ? text
    : `http://${/^\d+$/.test(text) ? '127.0.0.1:' : ''}${text}`
  // The text may contain a password.
  if (!/^https?:/i.test(url) || !URL.canParse(url)) {
    throw new UsageError(`${option}: expected a URL such as http://localhost:8081`)
  }
  const { username, password } = new URL(url)
  try {
    decodeURIComponent(`${username}:${password}`)
  } catch {
    throw new UsageError(`${option}: percent-encode the user and the password; write % as %25`)
  }
  return url
}

/** @throws Error that names the file */
export function readSchemaFile(file: string): string {
  try {
    return textOf(readNamedFile(absolutePath(file)))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new Error(`${file}: ${code === 'ENOENT' ? 'no such file' : message}`, { cause: error })
  }
}
