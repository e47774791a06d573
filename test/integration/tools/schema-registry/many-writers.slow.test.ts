// @timeout 600

import { t } from '#tap'
import { registerConcurrently } from '../../../support/schema-registry/many-writers.ts'
import { registryOn, startRegistry } from '../../../support/schema-registry/started-registry.ts'

t.test('100 writers register 1,000 schemas', async (t) => {
  const { registry } = await startRegistry(t)
  t.strictSame(await registerConcurrently([registry], 1000), [])
})

t.test('100 writers register 1,000 schemas at three registries', async (t) => {
  const { registry, parts } = await startRegistry(t)
  const others = [1, 2].map(() => registryOn(() => parts.running))
  t.strictSame(await registerConcurrently([registry, ...others], 1000), [])
})
