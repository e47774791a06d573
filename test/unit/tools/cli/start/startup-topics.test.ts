import { t } from '#tap'
import { parseStartupTopics } from '../../../../../src/tools/cli/start/image/startup-topics.ts'
import { containing } from '../../../../support/assert-match.ts'

const parse = (KAFKA_CREATE_TOPICS: string, KAFKA_CREATE_TOPICS_SEPARATOR?: string) =>
  parseStartupTopics({ KAFKA_CREATE_TOPICS, KAFKA_CREATE_TOPICS_SEPARATOR }).map(
    ({ name, partitions, replicationFactor, configs }) =>
      [name, partitions, replicationFactor, ...configs.values()].join(' '),
  )

t.test('KAFKA_CREATE_TOPICS lists topics with their counts and cleanup policy', async (t) => {
  t.strictSame(parse('a:3:2, b:1:1:compact\nc'), ['a 3 2', 'b 1 1 compact', 'c 1 '])
  for (const wrong of ['a:0:1', 'a:1:0', 'a:x', 'a:1:1:compact:more']) {
    t.throws(() => parse(wrong), {
      message: containing(`KAFKA_CREATE_TOPICS: invalid entry ${wrong}`),
    })
  }
})

t.test('another separator allows commas in an entry', async (t) => {
  const expected = ['a 3 1', 'b 1 1 compact,delete']
  for (const separator of [';', ' ', '\t', '\n']) {
    t.strictSame(parse(`a:3:1${separator}b:1:1:compact,delete`, separator), expected)
  }
  t.strictSame(parse('a:3:1\nb:1:1:compact,delete', "$'\\n'"), expected)
})
