import { DiskError } from '../../../../../env/disk/disk.ts'
import { jsonDigest } from '../../../../embedded/seed/digests.ts'
import type { SeedDifference } from '../../../../embedded/seed/seed-comparison.ts'
import { type BrokerState, dataDirectoriesOf } from '../../../discovery/broker-record.ts'
import { readMarker, writeMarker } from '../../../discovery/data-directory.ts'
import { describeDifferences } from '../../../discovery/seed-differences.ts'

/** Maximum number of former differences that the marker retains, because they return with their branch. */
const MAX_FORMER = 1000

const digestOf = ({ resource, name, text, revision }: SeedDifference): string =>
  jsonDigest([resource, name, text, revision])

/** Describes the differences that `samsa up` has not reported for this data directory, and records them. */
export function describeNewDifferences(state: BrokerState): string | undefined {
  const { differences = [] } = state
  const [data] = dataDirectoriesOf(state)
  const marker = data === undefined ? undefined : readMarker(data)
  const reported = new Set(marker?.reported)
  const added = differences.filter((each) => !reported.has(digestOf(each)))
  if (marker !== undefined && added.length > 0) {
    const current = differences.map(digestOf)
    for (const digest of current) reported.delete(digest)
    try {
      writeMarker(data!, { ...marker, reported: [...[...reported].slice(-MAX_FORMER), ...current] })
    } catch (error) {
      // The next `samsa up` reports them again.
      if (!(error instanceof DiskError)) throw error
    }
  }
  return describeDifferences(state, added)
}
