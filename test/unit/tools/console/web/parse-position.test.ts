import { t } from '#tap'
import {
  parseLimit,
  parsePosition,
} from '../../../../../src/tools/console/web/topics/parse-position.ts'
import { setTimeZone } from '../../../../support/time-zone.ts'

t.test('a date without a zone is local', async (t) => {
  setTimeZone(t, 'Asia/Seoul')
  for (const [text, expected] of Object.entries({
    '2026-01-16': '2026-01-15T15:00Z',
    '2026-02': '2026-01-31T15:00Z',
    '2026-01-16T00:00': '2026-01-15T15:00Z',
    '2026-01-16 14:30': '2026-01-16T05:30Z',
    '2026-01-16T00:00Z': '2026-01-16T00:00Z',
  })) {
    t.strictSame(parsePosition(text, 0), { timeMs: Date.parse(expected) }, text)
    t.equal(parseLimit('end', text, 0), Date.parse(expected), text)
  }
  t.strictSame(parsePosition('2026', 0), { offset: 2026 })
  t.throws(() => parsePosition('2026-02-30', 0), /this date does not exist/)
})
