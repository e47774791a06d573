import { t } from '#tap'
import {
  MAX_COMPILED,
  MAX_EXPRESSION_LENGTH,
  RegularExpressions,
} from '../../../../../src/coordinator/group/modern/regular-expressions.ts'
import { inlineExecutor } from '../../../../../src/env/threads/executor.ts'
import { openExecutor } from '../../../../../src/node/open-executor.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'

const allowAll = () => true
const sorted = (topics: ReadonlySet<string> | undefined) => [...(topics ?? [])].sort()

t.test('an expression must match the whole topic name', async (t) => {
  const topics = ['orders', 'orders-eu', 'old-orders', 'payments', '注文']
  const regexes = ['orders', 'orders.*', '(?i)PAY\\w+', '\\p{Han}+', '']
  const resolved = await new RegularExpressions(inlineExecutor).resolve(regexes, topics, allowAll)
  t.strictSame(sorted(resolved.get('orders')), ['orders'])
  t.strictSame(sorted(resolved.get('orders.*')), ['orders', 'orders-eu'])
  t.strictSame(sorted(resolved.get('(?i)PAY\\w+')), ['payments'])
  t.strictSame(sorted(resolved.get('\\p{Han}+')), ['注文'])
  t.strictSame(sorted(resolved.get('')), [])
})

t.test('unauthorized topics are omitted, with one check per topic', async (t) => {
  const checked: string[] = []
  const mayDescribe = (topic: string) => {
    checked.push(topic)
    return topic !== 'secret'
  }
  const resolved = await new RegularExpressions(inlineExecutor).resolve(
    ['.*', 's.*'],
    ['open', 'secret', 'shared'],
    mayDescribe,
  )
  t.strictSame(sorted(resolved.get('.*')), ['open', 'shared'])
  t.strictSame(sorted(resolved.get('s.*')), ['shared'])
  t.strictSame(checked, ['open', 'secret', 'shared'])
})

t.test('an invalid expression is rejected as in Apache Kafka and matches nothing', async (t) => {
  const expressions = new RegularExpressions(inlineExecutor)
  // The error messages of re2j 1.8.
  const descriptions = {
    '(': 'missing closing )',
    ')': 'regexp/syntax: internal error',
    '*a': 'missing argument to repetition operator',
    'a**': 'invalid nested repetition operator',
    '[b-a]': 'invalid character class range',
    '\\': 'trailing backslash at end of expression',
    'a{1001}': 'invalid repeat count',
    '(?=a)': 'invalid or unsupported Perl syntax',
    '(?<n>a)(?<n>b)': 'duplicate capture group name',
    '\\8': 'invalid escape sequence',
  }
  for (const [regex, description] of Object.entries(descriptions)) {
    try {
      expressions.require(regex)
      t.fail(regex)
    } catch (error) {
      t.ok(error instanceof KafkaError)
      const { code, message } = error as KafkaError
      t.equal(code, ErrorCode.INVALID_REGULAR_EXPRESSION)
      t.equal(
        message,
        `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${description}.`,
      )
    }
  }
  const resolved = await expressions.resolve(['(', 'a'], ['a'], allowAll)
  t.strictSame(sorted(resolved.get('(')), [])
  t.strictSame(sorted(resolved.get('a')), ['a'])
})

t.test('matching many topics does not block the event loop', async (t) => {
  const topics = Array.from({ length: 20_000 }, (_, i) => `topic-with-some-name-${i}`)
  let turns = 0
  let done = false
  const count = () => {
    turns++
    if (!done) setImmediate(count)
  }
  setImmediate(count)
  const executor = openExecutor()
  t.teardown(() => executor.close())
  const expressions = new RegularExpressions(executor)
  const resolved = await expressions.resolve(['(.*-){4}.*9'], topics, allowAll)
  done = true
  t.equal(resolved.get('(.*-){4}.*9')?.size, 2000)
  t.ok(turns > 10, `${turns} turns`)
})

t.test('expressions still work after eviction from the cache', async (t) => {
  const expressions = new RegularExpressions(inlineExecutor)
  const regexes = Array.from({ length: MAX_COMPILED + 5 }, (_, i) => `topic-${i}`)
  for (const regex of regexes) expressions.require(regex)
  const resolved = await expressions.resolve(regexes, ['topic-0', 'topic-104'], allowAll)
  t.strictSame(sorted(resolved.get('topic-0')), ['topic-0'])
  t.strictSame(sorted(resolved.get('topic-104')), ['topic-104'])
})

t.test('an expression that is slow to compile is checked in a worker', async (t) => {
  let jobs = 0
  const expressions = new RegularExpressions({
    ...inlineExecutor,
    run: (job, input) => {
      jobs++
      return inlineExecutor.run(job, input)
    },
  })
  t.equal(expressions.check('short'), undefined)
  const long = 'a'.repeat(5000)
  await expressions.check(long)
  await expressions.check(`${long}(`)
  t.equal(jobs, 2)
  expressions.require(long)
  t.throws(() => expressions.require(`${long}(`), { message: /missing closing \)\.$/ })
  const resolved = await expressions.resolve([long], ['a', long], allowAll)
  t.strictSame(sorted(resolved.get(long)), [long])
})

t.test('an overlong expression is rejected', async (t) => {
  const expressions = new RegularExpressions(inlineExecutor)
  expressions.require('a'.repeat(MAX_EXPRESSION_LENGTH))
  t.throws(() => expressions.require('a'.repeat(MAX_EXPRESSION_LENGTH + 1)), {
    code: ErrorCode.INVALID_REGULAR_EXPRESSION,
    message:
      /^SubscribedTopicRegex `a{50}…` is not a valid .* 10001 characters, more than 10000\.$/,
  })
})
