import { t } from '#tap'
import { createLogger, type LogFormat } from '../../../../../src/tools/cli/terminal/log.ts'
import { containing } from '../../../../support/assert-match.ts'

/** Returns what a warning has written by the time the call returns. */
function logOutput(
  format: LogFormat,
  fields: Record<string, unknown>,
  message = 'it happened',
): string {
  let output = ''
  const { warn, info } = createLogger('warn', format, (line) => {
    output += line
  })
  info({}, 'below the level')
  warn(fields, message)
  return output
}
const failure = Object.assign(new Error('no answer', { cause: new Error('reset') }), { code: 'X' })

t.test('JSON lines have level, time, the fields and msg', async (t) => {
  t.match(
    logOutput('json', { partition: 1 }, '100%s'),
    /^\{"level":40,"time":\d+,"partition":1,"msg":"100%s"\}\n$/,
  )
  const { err, time: _, ...others } = JSON.parse(logOutput('json', { err: failure, partition: 1 }))
  t.same(others, { level: 40, partition: 1, msg: 'it happened' })
  t.same(Object.keys(err).sort(), ['code', 'message', 'stack', 'type'])
  t.match(err, { type: 'Error', message: 'no answer: reset', code: 'X' })
  t.match(err.stack, /^Error: no answer\n {4}at .*\ncaused by: Error: reset\n {4}at /s)
})

t.test('circular values and bigints are logged', async (t) => {
  const circle: { self?: object } = {}
  circle.self = circle
  t.match(JSON.parse(logOutput('json', { circle })), { circle: { self: '[Circular]' } })
  t.match(logOutput('text', { size: 5n }), /it happened \{"size":5\}\n$/)
  const itself = new Error('itself')
  itself.cause = itself
  t.match(JSON.parse(logOutput('json', { err: itself })), { msg: 'it happened' })
})

t.test('text lines have the error below them', async (t) => {
  t.match(logOutput('text', {}), /^\[\d\d:\d\d:\d\d\.\d{3}\] WARN: it happened\n$/)
  t.match(
    logOutput('text', { level: 1, err: 'x' }),
    /\] WARN: it happened \{"level":1,"err":"x"\}\n$/,
  )
  t.match(
    logOutput('text', { err: failure }),
    /\] WARN: it happened\n {4}Error: no answer\n {8}at .*cause.*reset/s,
  )
  t.match(logOutput('coloured', {}), /.\[33mWARN.\[39m: it happened\n$/)
})

t.test('text lines escape control characters', async (t) => {
  const line = logOutput(
    'text',
    { client: '\u009b2J', err: new Error('\u001b[2J') },
    'from \u001b[2J',
  )
  t.match(line, containing('from \\x1b[2J {"client":"\\x9b2J"}'))
  t.notMatch(line.replaceAll('\n', ''), /\p{Cc}/u)
})
