// @timeout 600

import { t } from '#tap'
import { tryBodies } from '../../../support/schema-registry/random-bodies.ts'
import { RegistryFixture } from '../../../support/schema-registry/registry-fixture.ts'
import { ciOrSoak } from '../../../support/soak.ts'

const COUNT = ciOrSoak(2_000, 10_000)

t.test(`${COUNT} random bodies are accepted, or rejected with a reason`, async (t) => {
  const registry = await RegistryFixture.start(t)
  t.strictSame(await tryBodies(registry, COUNT), [])
  t.equal((await registry.request('GET', '/')).status, 200)
})
