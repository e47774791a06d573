import { t } from '#tap'
import { timestampMs } from '../../../../src/tools/record-io/values/timestamp.ts'

t.test('each stated format gives the same instant', async (t) => {
  for (const text of [
    '2026-01-15 18:00:00 +0800 CST',
    '2026-01-15 10:00:00.000000000123 +0000 UTC',
    '2026-01-15T11:00:00+01:00[Europe/Berlin]',
    '2026-01-14T24:00:00-10:00',
    '2026/1/15 10:00 (UTC)',
    'Jan 15, 2026 @ 10:00:00.000Z',
    '2026-01-15,11:00:00 GMT +01:00',
    '10:00 UTC Jan 15 2026',
    '15.Jan.2026 10:00 UTC',
    '2026/01/15-10:00:00 UTC',
    '2026/01/15-05:00 EST',
    '2026-01-15-10:00',
    '20260115T100000Z',
    'Thu, 15 Jan 2026 05:00:00 EST',
    '15-Jan-26 10:00 GMT',
    '15/Jan/2026:15:30:00 +0530',
    'January 15, 2026 12:00 PM GMT+2',
    'Thu Jan 15 2026 11:00:00 GMT+0100 (Central European Standard Time)',
    'Thu Jan 15 10:00:00 +0000 2026',
    'Thu Jan 15 11:00:00 2026 +0100',
    'Thu 15 Jan 10:00:00 UTC 2026',
    'Jan 15 02:00:00 2026 PST',
    'Thu 15 Jan 02:00:00 PM +04 2026',
    'Thu, 2026 Jan 15 10:00Z',
    '11:00, 15-Jan-2026 GMT+0100',
  ]) {
    t.equal(timestampMs(text), Date.UTC(2026, 0, 15, 10), text)
  }
})

t.test('text that would have to be ignored or guessed is rejected', async (t) => {
  for (const text of [
    '2026-01-15 10:00 (Tokyo)',
    '2026-01-15 10:00 IST',
    'due 15 Jan 2026',
    '1/2/2026',
    '10:00 1/2/2026',
    'Thu 15 Jan 10:00:00 IST 2026',
    '15 Jan 10:00 EST 2026 PST',
    '15 Jan 10:00 UTC',
    'Jan 15 10:00 2026 11:00',
    '15 Jan 2026 13:00 PM',
  ]) {
    t.equal(timestampMs(text), undefined, text)
  }
})
