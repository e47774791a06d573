import { errorName, KafkaError } from '../../../protocol/errors.ts'
import { Admin } from '../../admin/admin.ts'
import { javaException } from './java.ts'
import { CONNECTION_OPTIONS, single } from './options.ts'
import { partitionFile } from './partition-file.ts'
import type { Tool } from './tool.ts'

/** `kafka-delete-records.sh`. Like Kafka's, it exits with 0 after an error in a partition. */
export const deleteRecordsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    'offset-json-file': single(
      'FILE',
      'Delete the records before these offsets, or all for -1: {"partitions":[{"topic":"a","partition":0,"offset":5}]}',
    ),
  },
  async run({ options, print, kafka }) {
    const partitions = partitionFile(options, 'offset-json-file', ['offset'])
    const { brokers } = await kafka()
    const admin = new Admin(() => brokers)
    print('Executing records delete operation')
    print('Records delete operation completed:')
    for (const { topic, partition, offset } of partitions) {
      const result = await admin.deleteRecords(topic, partition, offset).then(
        (lowWatermark) => `low_watermark: ${lowWatermark}`,
        (error: unknown) => {
          if (!(error instanceof KafkaError)) throw error
          return `error: ${javaException(new KafkaError(error.code, errorName(error.code)))}`
        },
      )
      print(`partition: ${topic}-${partition}\t${result}`)
    }
  },
}
