import { t } from '#tap'
import { shareLookups } from '../../../../src/env/net/shared-lookup.ts'

t.test('concurrent lookups of a host share one call, whose result is not cached', async (t) => {
  const pending: (() => void)[] = []
  const results: unknown[] = []
  const lookup = shareLookups((host, _, done) => pending.push(() => done(null, host, 4)))
  const start = (host: string) => lookup(host, {}, (_, address) => results.push(address))
  for (const host of ['a', 'b', 'a']) start(host)
  t.equal(pending.length, 2)
  pending[0]!()
  t.strictSame(results, ['a', 'a'])
  start('a')
  t.equal(pending.length, 3)
})
