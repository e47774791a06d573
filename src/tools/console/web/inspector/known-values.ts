import { useMemo } from 'preact/hooks'
import type { ExchangeSummary } from '../../../capture/views.ts'
import type { ApiSummary } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'

/** Number of recent exchanges to collect values from. */
const MAX_SCANNED = 2000

/** Returns completion values for the filter: all APIs, and recently seen values for other criteria. */
export function useKnownValues(
  rows: readonly ExchangeSummary[],
): Readonly<Record<string, readonly string[]>> {
  const { value: apis = [] } = useQuery(
    (signal) => get<readonly ApiSummary[]>('api/reference/apis', { signal }),
    [],
  )
  return useMemo(() => {
    const last = rows.slice(-MAX_SCANNED)
    const unique = (values: readonly (string | null)[]) =>
      [...new Set(values)].filter((value) => value !== null && value !== '').sort() as string[]
    return {
      api: apis.map(({ name }) => name).sort(),
      client: unique(last.map(({ clientId }) => clientId)),
      topic: unique(last.flatMap(({ topics }) => topics)),
      group: unique(last.flatMap(({ groups }) => groups)),
      error: ['*', ...unique(last.flatMap(({ errors }) => errors))],
      connection: unique(last.map(({ connection }) => portOf(connection.client))),
      broker: unique(last.map(({ connection }) => connection.broker?.toString() ?? null)),
      is: ['routine'],
      slower: ['10', '100', '1000'],
    }
  }, [rows, apis])
}

export const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1)
