import * as fc from 'fast-check'
import { t } from '#tap'
import {
  FieldShifter,
  type ShiftOptions,
} from '../../../../../src/tools/record-io/replay/field-shifter.ts'
import { dateText } from '../../../../../src/tools/record-io/replay/time-notation.ts'
import { timestampMs } from '../../../../../src/tools/record-io/values/timestamp.ts'

process.env.TZ = 'Asia/Kolkata'
const NOW = Date.parse('2027-03-07T15:04:05.678Z')

function shift(json: string, options: Partial<ShiftOptions> = {}): string {
  const shifter = new FieldShifter({ shiftFields: ['at'], ...options })
  return shifter.shift('row', { json }, undefined, NOW)
}

/** Each notation, with its form at `NOW` and its precision in ms. */
const DATES = [
  ['2020-07-01T10:00:00Z', '2027-03-07T15:04:05Z', 1000],
  ['2020-07-01T10:00:00.123456+09:00', '2027-03-08T00:04:05.678456+09:00', 1],
  ['2020-07-01 10:00:00,5', '2027-03-07 20:34:05,6', 100],
  ['2020-07-01', '2027-03-07', 86_400_000],
  ['2020/7/15 9:00 UTC', '2027/3/7 15:04 UTC', 60_000],
  ['Wed, 01 Jul 2020 10:00:00 GMT', 'Sun, 07 Mar 2027 15:04:05 GMT', 1000],
  ['Wednesday, July 1, 2020 9:00 am EST', 'Sunday, March 7, 2027 10:04 am EST', 60_000],
  ['01-JUL-20 12:00:00 AM', '07-MAR-27 08:34:05 PM', 1000],
  ['01/Jul/2020:10:00:00 -0700', '07/Mar/2027:08:04:05 -0700', 1000],
  ['Wed Jul 1 10:00:00 UTC 2020', 'Sun Mar 7 15:04:05 UTC 2027', 1000],
  ['20200701T100000Z', '20270307T150405Z', 1000],
] as const

t.test('a date keeps its notation and its zone', async (t) => {
  for (const [old, expected] of DATES) t.equal(shift(`{"at":"${old}"}`), `{"at":"${expected}"}`)
})

t.test('a rewritten date means the new time, within its precision', async () => {
  const times = fc.integer({ min: Date.UTC(1990, 0), max: Date.UTC(2049, 0) })
  const property = fc.property(fc.constantFrom(...DATES), times, ([old, , precisionMs], ms) => {
    const errorMs = ms - timestampMs(dateText(old)!.write(ms))!
    return errorMs >= 0 && errorMs < precisionMs
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})

t.test('a number keeps its unit, its digits and its quotes', async (t) => {
  const cases = [
    ['1593597600', '1804431845'],
    ['1593597600.250001', '1804431845.678001'],
    ['"1593597600000"', '"1804431845678"'],
    ['1593597600000123', '1804431845678123'],
    ['1593597600000123456', '1804431845678123456'],
    ['20200701', '20270307'],
    ['20200701100000', '20270307203405'],
  ]
  for (const [old, expected] of cases) t.equal(shift(`{"at":${old}}`), `{"at":${expected}}`)
  t.equal(shift('{"at":5}', { timestampUnit: 's' }), '{"at":1804431845}')
})

t.test('further fields keep their distance, and all other text is unchanged', async (t) => {
  const options = { shiftFields: ['AT', 'stops[*].at', 'absent'], speed: 10 }
  const json = (at: number, stop: number) =>
    `{ "n": 1.0, "at": ${at}, "stops": [{"at": null}, {"at": ""}, {"at": ${stop}}], "é": "\\u0041" }`
  t.equal(shift(json(1593597600000, 1593597605000), options), json(NOW, NOW + 500))
})

t.test('a field that is no time is named', async (t) => {
  for (const value of ['"soon"', '12', 'true', '{}', '-1593597600']) {
    t.throws(() => shift(`{"at":${value}}`), /row\.at is .*, which cannot be shifted/, value)
  }
  t.throws(() => shift('text'), /row\.value is not JSON/)
})
