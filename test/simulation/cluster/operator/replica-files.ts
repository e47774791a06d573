import type { Disk } from '../../../../src/env/disk/disk.ts'
import { batchesOf, recordsOf } from '../../../../src/protocol/records/index.ts'
import type { Machine } from '../machine.ts'

/** The files of a partition's directory, by name. */
export type LogCopy = ReadonlyMap<string, Buffer>

export function pathOfLog(machine: Machine, name: string): string | undefined {
  const paths = machine.logDirectories.map((directory) => `${directory}/${name}`)
  return machine.withDisk((disk) => paths.find((path) => disk.stat(path) !== undefined))
}

export function readLog(machine: Machine, path: string | undefined): LogCopy {
  if (path === undefined) return new Map()
  return machine.withDisk((disk) => {
    const names = (disk.list(path) ?? []).map(({ name }) => name)
    return new Map(names.map((name) => [name, Buffer.from(disk.readFile(`${path}/${name}`)!)]))
  })
}

export function replaceLog(machine: Machine, path: string, copy: LogCopy): void {
  machine.withDisk((disk) => {
    disk.remove(path)
    disk.makeDirectory(path)
    for (const [name, content] of copy) disk.writeFile(`${path}/${name}`, content)
  })
}

/** Copies directories of a stopped node, and returns a function that restores them. */
export function backUp(machine: Machine, directories: readonly string[]): () => void {
  const entries = machine.withDisk((disk) => directories.flatMap((path) => readTree(disk, path)))
  return () =>
    machine.withDisk((disk) => {
      for (const path of directories) disk.remove(path)
      for (const { path, content } of entries) {
        if (content === undefined) disk.makeDirectory(path)
        else disk.writeFile(path, content)
      }
    })
}

/** Lists a path and everything under it. A directory has no content. */
function readTree(disk: Disk, path: string): { path: string; content?: Buffer }[] {
  if (!disk.stat(path)!.isDirectory) return [{ path, content: Buffer.from(disk.readFile(path)!) }]
  return [{ path }, ...disk.list(path)!.flatMap(({ name }) => readTree(disk, `${path}/${name}`))]
}

/** Returns each record as `OFFSET VALUE`. */
export function recordsIn(copy: LogCopy): string[] {
  const segments = [...copy.keys()].filter((name) => name.endsWith('.log')).sort()
  return segments.flatMap((name) => recordsOfBatches(copy.get(name)!))
}

export function recordsOfBatches(bytes: Buffer): string[] {
  const records = [...batchesOf(bytes)].flatMap((at) => [...recordsOf(bytes, at)])
  return records.map(({ offset, value }) => `${offset} ${value}`)
}

/** Describes every file under a path, except for the metadata log and unfinished copies, which any start changes. */
export function describeFiles(disk: Disk, path: string): string[] {
  const stat = disk.stat(path)
  if (stat === undefined || /(\/__cluster_metadata-0|-delete)$/.test(path)) return []
  if (!stat.isDirectory) return [`${path} ${disk.readFile(path)!.toString('base64')}`]
  const names = disk.list(path)!.map(({ name }) => name)
  return [path, ...names.sort().flatMap((name) => describeFiles(disk, `${path}/${name}`))]
}
