import { silentLogger } from '../../../src/env/logger.ts'
import type { Executor } from '../../../src/env/threads/executor.ts'
import { systemClocks } from '../../../src/env/time/clock.ts'
import type { Brokers } from '../../../src/tools/cluster-client/brokers.ts'
import { BrokerParts } from '../../../src/tools/embedded/nodes/broker-parts.ts'
import type { BrokerOptions } from '../../../src/tools/embedded/options/start-options.ts'
import type { FormatResult, FormatWork } from '../../../src/tools/schema-registry/format-job.ts'
import { SchemaRegistry } from '../../../src/tools/schema-registry/registry.ts'
import type { Teardown } from '../teardown.ts'

/** A minimal schema format for testing the registry: JSON records with named fields. */
export const plainFormat: Executor = {
  run: async (_, input) => runFormat(input as FormatWork) as never,
  close: async () => {},
}

interface Plain {
  readonly fields?: readonly { readonly name: string; readonly default?: unknown }[]
}

function runFormat({ work }: FormatWork): FormatResult {
  try {
    if (work.kind === 'compare') {
      const [reader, writer] = [work.reader, work.writer].map(
        ({ schema }): Plain => JSON.parse(schema),
      )
      const known = new Set(writer!.fields?.map(({ name }) => name))
      const missing = (reader!.fields ?? []).filter(
        (each) => !known.has(each.name) && !('default' in each),
      )
      return {
        incompatibilities: missing.map(({ name }) => ({
          errorType: 'READER_FIELD_MISSING_DEFAULT_VALUE',
          description: `The field '${name}' of the {reader} schema is missing in the {writer} schema`,
          additionalInfo: name,
        })),
      }
    }
    if (work.kind === 'explain') return { findings: [] }
    const parsed = JSON.parse(work.source.schema)
    if (work.kind === 'present')
      return { text: work.format === 'upper' ? work.source.schema.toUpperCase() : undefined }
    const sorted = Object.entries(parsed).sort(([a], [b]) => (a < b ? -1 : 1))
    return { text: JSON.stringify(work.kind === 'normalise' ? Object.fromEntries(sorted) : parsed) }
  } catch (error) {
    return { invalid: (error as Error).message }
  }
}

/** Returns a schema with these fields. A name that ends with `?` has a default. */
export const fields = (...names: string[]): string =>
  JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: names.map((name) => ({
      name: name.replace('?', ''),
      type: 'string',
      ...(name.endsWith('?') && { default: '' }),
    })),
  })

/** Starts a registry on its own broker. */
export async function startRegistry(
  t: Teardown,
  options: BrokerOptions = {},
): Promise<{ readonly registry: SchemaRegistry; readonly parts: BrokerParts }> {
  const parts = await BrokerParts.create(options)
  await parts.start()
  t.teardown(() => parts.stop())
  return { registry: registryOn(() => parts.running), parts }
}

export const registryOn = (brokers: () => Brokers): SchemaRegistry =>
  new SchemaRegistry({ brokers, clocks: systemClocks, logger: silentLogger, executor: plainFormat })
