// @tools protoc

import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { protobuf } from '../../../src/tools/schema-registry/protobuf/index.ts'
import { decorate, randomModel, textOf } from '../../support/schema-registry/protobuf/model.ts'
import { accepted, refused } from '../../support/schema-registry/protobuf/texts.ts'
import { ciOrSoak } from '../../support/soak.ts'

const RANDOM_SCHEMAS = ciOrSoak(200, 1_000)

/** An option that only sources have: protoc leaves it out of descriptors. */
const SOURCE_ONLY = 'verification'

const python = process.env.SAMSA_TEST_PROTOC ?? 'python3'
const script = fileURLToPath(new URL('protoc.py', import.meta.url))

/** Compiles schemas with protoc. Returns a base64 descriptor set or an error for each. */
function protoc(texts: readonly string[]): { set?: string; error?: string }[] {
  const input = texts.map((text) => `${JSON.stringify({ 'a.proto': text })}\n`).join('')
  const { stdout, status } = spawnSync(python, [script], { input, maxBuffer: 2 ** 30 })
  if (status !== 0) throw new Error(`protoc.py exited with ${status}`)
  return stdout
    .toString()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

/** The descriptor of the only file, named as the registry names it. */
function descriptorOf({ set, error }: { set?: string; error?: string }): string | undefined {
  if (set === undefined) return error
  const file = fromBinary(FileDescriptorSetSchema, Buffer.from(set, 'base64')).file[0]!
  file.name = 'default'
  return Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64')
}

const serialized = (schema: string) => protobuf.present({ schema, references: [] }, 'serialized')

t.test('protoc accepts and rejects the same schemas', async (t) => {
  const texts = [...accepted, ...refused]
  const responses = protoc(texts)
  const taken = texts.filter((_, index) => responses[index]!.error === undefined)
  t.strictSame(taken, accepted)
})

t.test('original and printed schemas have the same descriptors as in protoc', async (t) => {
  const random = Array.from({ length: RANDOM_SCHEMAS }, (_, seed) => {
    const source = seededRandom(seed)
    const model = randomModel(source)
    decorate(source, model)
    return textOf(model)
  })
  const texts = [...accepted.filter((text) => !text.includes(SOURCE_ONLY)), ...random]
  const printed = texts.map((schema) => protobuf.print({ schema, references: [] }))
  const all = [...texts, ...printed]
  const differences = protoc(all).flatMap((response, index) => {
    const schema = all[index]!
    const [expected, found] = [descriptorOf(response), serialized(schema)]
    return expected === found ? [] : [{ schema, expected, found }]
  })
  t.strictSame(differences.slice(0, 5), [])
})
