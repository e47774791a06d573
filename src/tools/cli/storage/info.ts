import type { Disk } from '../../../env/disk/disk.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { type MetaProperties, readMetaProperties, ZOOKEEPER_VERSION } from './log-directories.ts'

/** A report on a node's log directories. */
export interface StorageInfo {
  readonly lines: readonly string[]
  readonly hasProblems: boolean
}

/** Builds the output of `kafka-storage info`. */
export function storageInfo(disk: Disk, directories: readonly string[]): StorageInfo {
  const problems: string[] = []
  const found: string[] = []
  let first: MetaProperties | undefined
  for (const path of [...new Set(directories)].sort()) {
    const stat = disk.stat(path)
    if (stat === undefined) problems.push(`${path} does not exist`)
    else if (!stat.isDirectory) problems.push(`${path} is not a directory`)
    else {
      found.push(path)
      const properties = loadProperties(disk, path, problems)
      const mismatch = first && properties && findMismatch(first, properties)
      if (mismatch) problems.push(mismatch)
      first ??= properties
    }
  }
  if (first?.get('version') === ZOOKEEPER_VERSION) {
    problems.push(
      'The kafka configuration file appears to be for a cluster in KRaft mode, but the directories are formatted for legacy mode.',
    )
  }
  const metadata = [...(first ?? [])].map((pair) => pair.join('=')).join(', ')
  const lines = [
    ...section('Found log directory:', 'Found log directories:', found),
    ...(first === undefined ? [] : [`Found metadata: {${metadata}}`, '']),
    ...section('Found problem:', 'Found problems:', problems),
  ]
  return { lines, hasProblems: problems.length > 0 }
}

function loadProperties(disk: Disk, path: string, problems: string[]): MetaProperties | undefined {
  try {
    const properties = readMetaProperties(disk, path)
    if (properties === undefined) problems.push(`${path} is not formatted.`)
    return properties
  } catch (error) {
    const reason = (error as Error).message
    problems.push(`Error loading ${path}/${META_PROPERTIES_FILE}: ${reason}`)
    return undefined
  }
}

function findMismatch(first: MetaProperties, other: MetaProperties): string | undefined {
  const differs = (name: string) => first.get(name) !== other.get(name)
  if (differs('cluster.id')) return 'Mismatched cluster IDs between storage directories.'
  if (differs('node.id')) return 'Mismatched node IDs between storage directories.'
  return undefined
}

function section(one: string, several: string, entries: readonly string[]): readonly string[] {
  if (entries.length === 0) return []
  return [entries.length === 1 ? one : several, ...entries.map((each) => `  ${each}`), '']
}
