import { t } from '#tap'
import { type Clock, promptClock } from '../../../../src/env/time/clock.ts'
import { serializeResponse } from '../../../../src/tools/schema-registry/http/response-body.ts'

function* schemas(count: number, length: number) {
  for (let id = 0; id < count; id++) yield { id, schema: 'ä'.repeat(length) }
}

/** Counts the yields to the event loop. */
class CountingClock implements Clock {
  yields = 0
  readonly now = promptClock.now
  readonly monotonicMs = promptClock.monotonicMs
  after(...timer: Parameters<Clock['after']>) {
    this.yields++
    return promptClock.after(...timer)
  }
}

t.test('long lists are written completely over several iterations', async (t) => {
  for (const [count, length] of [
    [0, 0],
    [1, 10],
    [3, 300_000],
    [5000, 500],
  ] as const) {
    const clock = new CountingClock()
    const text = String(await serializeResponse(schemas(count, length), clock))
    t.equal(text, JSON.stringify([...schemas(count, length)]))
    t.equal(clock.yields >= Math.floor((count * length) / 300_000), true)
  }
})

t.test('a response is limited to 64 MiB', async (t) => {
  await t.rejects(serializeResponse(schemas(70, 500_000), promptClock), {
    status: 400,
    message: /offset/,
  })
})
