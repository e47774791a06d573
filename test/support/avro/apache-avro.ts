import { join } from 'node:path'
import { avro } from '../../../src/tools/schema-registry/avro/index.ts'
import { run } from '../run.ts'
import type { Pair, Source } from './schemas.ts'

const TIMEOUT_MS = 600_000

/** The result of parsing and comparing a pair of schemas. */
export interface Verdict {
  /** The printed schemas; null if one is invalid. */
  readonly reader: string | null
  readonly writer: string | null
  /** The incompatibilities, each with type, path and message; null if a schema is invalid. */
  readonly found: readonly (readonly string[])[] | null
}

/** Returns Apache Avro's results for the pairs. */
export async function runApacheAvro(pairs: readonly Pair[]): Promise<Verdict[]> {
  const libraries = join(process.env.SAMSA_TEST_AVRO ?? '', '*')
  const input = pairs.map((pair) => JSON.stringify(pair)).join('\n')
  const args = [
    '-XX:TieredStopAtLevel=1',
    '-Xmx512m',
    '-Xss8m',
    '-cp',
    libraries,
    'test/compat/avro/AvroReference.java',
  ]
  const { code, stdout, stderr } = await run('java', args, { input, timeoutMs: TIMEOUT_MS })
  if (code !== 0) throw new Error(`java: ${code}: ${stderr}`)
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
}

/** Returns samsa's result for a pair. */
export const verdictOf = ({ reader, writer }: Pair): Verdict => ({
  reader: nullIfInvalid(() => avro.print(reader)),
  writer: nullIfInvalid(() => avro.print(writer)),
  found: nullIfInvalid(() => compare(reader, writer)),
})

const compare = (reader: Source, writer: Source) =>
  avro.compare(reader, writer).map((found) => {
    if (!('additionalInfo' in found)) return [found.errorType]
    const path = /'(\/[^']*)'/.exec(found.description)?.[1] ?? ''
    return [found.errorType, path, found.additionalInfo]
  })

function nullIfInvalid<Result>(action: () => Result): Result | null {
  try {
    return action()
  } catch (error) {
    if (error instanceof SyntaxError) return null
    throw error
  }
}
