import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { TokenBucket } from '../../../../src/security/quota/mutation-quota.ts'
import { SampledRate } from '../../../../src/util/sampled-rate.ts'

interface Golden {
  readonly kind: 'rate' | 'bucket'
  readonly samples: number
  readonly sampleMs: number
  readonly limit: number
  readonly uses: readonly (readonly [atMs: number, amount: number, pauseMs: number])[]
}

/** Returns a function that records usage and returns the throttle time in ms. */
function quotaOf({ kind, limit, ...window }: Golden) {
  const rate = new SampledRate()
  const bucket = new TokenBucket()
  return (atMs: number, amount: number): number => {
    if (kind === 'rate') {
      rate.record(amount, atMs, window)
      return rate.excessMs(limit, atMs, window)
    }
    bucket.take(amount, limit, atMs, window)
    return bucket.debtMs(limit, atMs, window)
  }
}

t.test('throttle times match Apache Kafka', async (t) => {
  const text = readFileSync(join(process.cwd(), 'test/golden/quotas.jsonl'), 'utf8')
  for (const [index, line] of text.trimEnd().split('\n').entries()) {
    const golden: Golden = JSON.parse(line)
    const use = quotaOf(golden)
    const uses = golden.uses.map(([atMs, amount]) => [atMs, amount, use(atMs, amount)])
    t.strictSame(uses, golden.uses, `line ${index + 1}`)
  }
})
