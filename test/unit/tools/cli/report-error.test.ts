import { t } from '#tap'
import { reportError } from '../../../../src/tools/cli/report-error.ts'
import { addToMessage, withAdvice } from '../../../../src/util/error-message.ts'

t.test('advice is printed once, on its own line after the problem', async (t) => {
  const error = withAdvice(new Error('the write failed'), 'To continue, run: samsa import a a.csv')
  addToMessage(error, ' (2 records were written)')
  const lines: string[] = []
  reportError(error, (line) => lines.push(line))
  t.strictSame(lines, [
    'samsa: the write failed (2 records were written)',
    '  To continue, run: samsa import a a.csv',
  ])
})
