import { t } from '#tap'
import { limitFromShell, maxOpenFiles } from '../../../../src/env/process/open-file-limit.ts'

const skip = process.platform === 'win32' && 'Windows has no descriptor limit'

t.test('the limit is found without /proc or a diagnostic report', { skip }, async (t) => {
  const reports = t.capture(process.report, 'getReport')
  t.equal(Math.min(1024, Math.floor(limitFromShell()! / 2)), maxOpenFiles())
  t.strictSame(reports.args(), [])
})
