import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { parseJaasConfig, parseJaasFile } from '../../../../src/security/sasl/jaas-config.ts'

type ParseResult = { readonly name: string; readonly options: Record<string, string> } | string

/** JAAS configs, each with the module or error message that Apache Kafka returns. */
const texts: [string, ParseResult][] = readFileSync('test/golden/jaas.jsonl', 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

function read(text: string): ParseResult {
  try {
    const { name, options } = parseJaasConfig(text)
    return { name, options: Object.fromEntries(options) }
  } catch (error) {
    return (error as Error).message
  }
}

t.test('parses sasl.jaas.config like Apache Kafka', async (t) => {
  for (const [text, expected] of texts) t.strictSame(read(text), expected, text)
})

t.test('parses the sections of a JAAS file', async (t) => {
  const file = parseJaasFile(`
    // For brokers
    KafkaServer {
      org.example.PlainLoginModule required
        username="admin"
        user_alice="secret";
      org.example.ScramLoginModule required;
    };
    inside.KafkaServer { org.example.PlainLoginModule required; };`)
  t.strictSame([...file.keys()], ['KafkaServer', 'inside.KafkaServer'])
  t.equal(file.get('KafkaServer')![0]!.options.get('user_alice'), 'secret')
  t.equal(file.get('KafkaServer')![1]!.name, 'org.example.ScramLoginModule')
  t.throws(() => parseJaasFile('KafkaServer { a.B required; }'), /must end with a semicolon/)
  t.throws(() => parseJaasFile('KafkaServer { a.B required;'), /has no closing brace/)
  t.throws(() => parseJaasFile('a.B required;'), /expected a section/)
})
