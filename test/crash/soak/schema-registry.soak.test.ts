// @timeout 5400

import { t } from '#tap'
import { tryPairs as tryJsonSchemas } from '../../support/schema-registry/json/pairs.ts'
import { tryPairs as tryProtobuf } from '../../support/schema-registry/protobuf/pairs.ts'
import { tryBodies } from '../../support/schema-registry/random-bodies.ts'
import { RegistryFixture } from '../../support/schema-registry/registry-fixture.ts'

t.test('10,000 compatible pairs of JSON Schemas', async (t) => {
  t.strictSame(tryJsonSchemas({ seed: 2_000_000, compatible: 10_000 }).counterexamples, [])
})

t.test('10,000 compatible pairs of Protobuf schemas', async (t) => {
  t.strictSame(tryProtobuf(10_000).wrong.slice(0, 5), [])
})

t.test('100,000 random bodies are accepted, or rejected with a reason', async (t) => {
  const registry = await RegistryFixture.start(t)
  t.strictSame(await tryBodies(registry, 100_000), [])
  t.equal((await registry.request('GET', '/')).status, 200)
})
