import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { reflect } from '@bufbuild/protobuf/reflect'
import { seededRandom } from '../../../../src/env/random.ts'
import { compareFiles } from '../../../../src/tools/schema-registry/protobuf/compare.ts'
import { protobuf } from '../../../../src/tools/schema-registry/protobuf/index.ts'
import { load } from '../../../../src/tools/schema-registry/protobuf/load.ts'
import { mutate } from './changes.ts'
import { randomMessage } from './data.ts'
import { DataLossChecker, type EXCEPTIONS } from './data-loss-checker.ts'
import { decorate, randomModel, textOf } from './model.ts'

const RECORDS = 3

interface Pair {
  readonly isCompatible: boolean
  /** The data that the reader lost although the schemas were reported as compatible. */
  readonly lost: readonly string[]
  /** The documented losses that occurred. */
  readonly exceptions: ReadonlySet<(typeof EXCEPTIONS)[number]>
}

/** Generates a schema and a variant. If they are compatible, reads records of the first with the second. */
function tryPair(seed: number): Pair {
  const random = seededRandom(seed)
  const model = randomModel(random)
  const writer = load({ schema: textOf(model), references: [] }).file
  const reader = load({ schema: textOf(mutate(random, model)), references: [] }).file
  const checker = new DataLossChecker()
  const isCompatible = compareFiles(reader, writer).length === 0
  for (const message of isCompatible ? writer.messages : []) {
    const other = reader.messages.find(({ name }) => name === message.name)!
    for (let left = RECORDS; left > 0; left--) {
      const record = randomMessage(random, message)
      const bytes = toBinary(message, record.message)
      checker.compare(record, reflect(other, fromBinary(other, bytes)), message.name)
    }
  }
  return { isCompatible, lost: checker.lost, exceptions: checker.used }
}

/** Tries seeds until `wanted` pairs were compatible. Returns the pairs that lost data. */
export function tryPairs(wanted: number) {
  const exceptions = new Set<string>()
  const wrong: ({ seed: number } & Pair)[] = []
  let compatible = 0
  for (let seed = 0; compatible < wanted; seed++) {
    const pair = tryPair(seed)
    if (pair.isCompatible) compatible++
    if (pair.lost.length > 0) wrong.push({ seed, ...pair })
    for (const exception of pair.exceptions) exceptions.add(exception)
  }
  return { wrong, exceptions }
}

/** Generates a schema and returns the forms that do not round-trip. */
export function tryForms(seed: number): readonly string[] {
  const random = seededRandom(seed)
  const model = randomModel(random)
  decorate(random, model)
  const sourceOf = (schema: string) => ({ schema, references: [] })
  const source = sourceOf(textOf(model))
  const printed = protobuf.print(source)
  const normal = protobuf.normalise(source)
  const descriptor = protobuf.print(sourceOf(protobuf.present(source, 'serialized')!))
  const differences = {
    printed: protobuf.print(sourceOf(printed)) !== printed,
    // A descriptor keeps the map entry types that affect message indexes, until it is normalized.
    descriptor: descriptor.includes('map_entry')
      ? protobuf.normalise(sourceOf(descriptor)) !== normal
      : descriptor !== printed,
    normalised: protobuf.normalise(sourceOf(normal)) !== normal,
  }
  return Object.entries(differences).flatMap(([form, differs]) => (differs ? [form] : []))
}
