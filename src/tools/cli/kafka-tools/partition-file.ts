import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { readToolFile } from './client-properties.ts'
import type { ToolOptions } from './options.ts'

/** Limits a 64-bit integer to the range that requests carry. No log reaches such offsets. */
function saturated(_: string, value: unknown): unknown {
  if (typeof value !== 'number' || Math.abs(value) > 2 ** 63) return value
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER))
}

/** Reads a file of the form `{"partitions":[{"topic":"a","partition":0}]}`. @throws ToolError */
export function partitionFile<Field extends string = never>(
  options: ToolOptions,
  option: string,
  integers: readonly Field[] = [],
): (TopicPartition & Record<Field, number>)[] {
  return readToolFile(`--${option}`, options.required(option), (text) => {
    const { partitions, version = 1 } = JSON.parse(text, saturated) ?? {}
    if (version !== 1) throw new Error(`Not supported version field value ${version}`)
    if (!Array.isArray(partitions)) throw new Error('Missing partitions field')
    const seen = new Set<string>()
    for (const [i, each] of partitions.entries()) {
      if (typeof each?.topic !== 'string') throw new Error(`partitions[${i}] has no topic`)
      const invalid = ['partition', ...integers].find((name) => !Number.isSafeInteger(each[name]))
      if (invalid) throw new Error(`partitions[${i}].${invalid} must be an integer`)
      const name = partitionName(each)
      if (seen.has(name)) throw new Error(`duplicate partition ${name}`)
      seen.add(name)
    }
    return partitions
  })
}
