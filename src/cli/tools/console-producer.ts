import type { RecordSeed } from '../../records/record-seed.js'
import { inputLines } from '../input-lines.js'
import { ToolError } from './options.js'
import type { Tool } from './tool.js'

/** `kafka-console-producer.sh`: produces one record per input line. */
export const consoleProducerTool: Tool = {
  options: {
    'bootstrap-server': true,
    'broker-list': true,
    topic: true,
    property: true,
    'reader-property': true,
    // Producer tuning options are accepted and ignored, because consumers see the same records.
    'producer-property': true,
    'producer.config': true,
    'command-config': true,
    'command-property': true,
    'compression-codec': true,
    'request-required-acks': true,
    sync: false,
  },
  async run({ options, kafka }) {
    const topic = options.required('topic')
    const properties = new Map([...options.pairs('property'), ...options.pairs('reader-property')])
    const hasKeys = properties.get('parse.key') === 'true'
    const separator = properties.get('key.separator') ?? '\t'
    const client = await kafka()
    for await (const lines of inputLines()) {
      await client.produce(
        topic,
        lines.map(String).map((line) => (hasKeys ? keyed(line, separator) : { value: line })),
      )
    }
  },
}

function keyed(line: string, separator: string): RecordSeed {
  const at = line.indexOf(separator)
  if (at < 0) throw new ToolError(`No key separator found in line: ${line}`)
  return { key: line.slice(0, at), value: line.slice(at + separator.length) }
}
