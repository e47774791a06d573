import { t } from '#tap'
import {
  LIBRARIES,
  type Library,
  libraryOf,
} from '../../../../../src/tools/diagnostics/diagnosis/evidence/libraries.ts'
import { commandText } from '../../../../../src/tools/diagnostics/diagnosis/rules/remedies/command.ts'
import { writeRemedy } from '../../../../../src/tools/diagnostics/diagnosis/rules/remedies/remedy.ts'
import { RULES, type RuleName } from '../../../../../src/tools/diagnostics/diagnosis/rules/rules.ts'

const remedyOf = (rule: RuleName, library?: Library): string =>
  writeRemedy(RULES[rule].remedy, { library }, [])

t.test('a software name takes precedence over a default client id', async (t) => {
  t.equal(libraryOf({ clientId: 'kafkajs', software: 'confluent-kafka-javascript' }), 'librdkafka')
  t.equal(libraryOf({ clientId: 'aiokafka-0.14.0', software: 'unknown' }), 'aiokafka')
  t.equal(libraryOf({ clientId: 'app@host (github.com/segmentio/kafka-go)' }), 'kafka-go')
  t.equal(libraryOf({ clientId: 'sarama-migration' }), undefined)
})

t.test('a remedy names the options of its library', async (t) => {
  t.match(remedyOf('session-expired', 'aiokafka'), /event loop.*`session_timeout_ms`/)
  t.match(remedyOf('not-committing', 'Sarama'), /MarkMessage/)
  t.match(remedyOf('started-at-end', 'Sarama'), /Consumer\.Offsets\.Initial/)
  t.match(remedyOf('started-at-end', 'Java'), /auto\.offset\.reset.*Spring Boot/)
  t.match(remedyOf('not-fetching', 'Java'), /ErrorHandlingDeserializer/)
  t.match(remedyOf('disconnected-member', 'NestJS'), /enableShutdownHooks/)
})

t.test('no remedy names another library, or has a placeholder', async (t) => {
  // The excluded rule is about two libraries.
  const rules = (Object.keys(RULES) as RuleName[]).filter((rule) => rule !== 'mixed-partitioners')
  for (const library of LIBRARIES) {
    const others = LIBRARIES.filter(
      (each) => each !== library && !(library === 'NestJS' && each === 'kafkajs'),
    )
    const wrong = new RegExp(`${others.join('|')}|undefined| (GROUP|TOPIC|NAME|PORT|USER)\\b`)
    const remedies = rules.map((rule) => remedyOf(rule, library))
    t.strictSame(
      remedies.filter((text) => wrong.test(text)),
      [],
      library,
    )
  }
})

t.test('a command protects its names from the shell and from the option parser', async (t) => {
  t.equal(
    commandText('groups reset', ['a b'], ['--topic', '-t']),
    "`samsa groups reset 'a b' --topic=-t`",
  )
  t.equal(commandText('topics create', ['-t'], ['-b', 'h:1']), '`samsa topics create -b h:1 -- -t`')
})

t.test('a closed connection is not reported as an exit', async (t) => {
  t.notMatch(RULES['disconnected-member'].cause, /exit/)
  for (const library of [undefined, 'NestJS'] as const)
    t.match(remedyOf('disconnected-member', library), /^If its process exited, /)
})
