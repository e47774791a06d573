import {
  NewConfigs,
  NewOffsets,
  newPartitions,
  newRecordFields,
  OffsetsByTopic,
} from '../../admin/models.ts'
import {
  anything,
  either,
  integer,
  list,
  mapOf,
  nullable,
  object,
  oneOf,
  text,
} from '../../http/schema.ts'
import { OPTION_VALUES, ROW_OPTIONS } from '../../record-io/read/row-options.ts'
import { COMPATIBILITY_LEVELS } from '../../schema-registry/model.ts'

const SeededRecord = object(
  {},
  {
    ...newRecordFields,
    transaction: oneOf(
      ['committed', 'aborted', 'open'],
      'The state of the transaction that the record is part of.',
    ),
  },
)

const SchemaSeedModel = object(
  {
    schema: anything(
      'The schema, as a string or a JSON object, or the path of an .avsc, .json or .proto file.',
    ),
  },
  {
    schemaType: oneOf(['AVRO', 'JSON', 'PROTOBUF'], 'Default: that of the file, or else AVRO.'),
    references: list(object({ name: text(), subject: text(), version: integer() })),
    id: integer('The schema id. Default: the next free id.', 0),
    version: integer('The version number, which requires id. Default: the next number.', 1),
  },
)

const schemaBinding = (part: string) =>
  nullable(
    either(
      text(),
      object(
        {},
        {
          subject: text('A subject, whose latest schema is used.'),
          file: text('An .avsc, .json or .proto file, for data without a schema id.'),
          message: text('The Protobuf message. Default: the first.'),
          protoPath: either(text(), list(text()), "Further directories of the file's imports."),
        },
      ),
      `The schema of the ${part}s: a subject, or an object with subject or file (default: TOPIC-${part}, if it exists). Null selects none.`,
    ),
  )

const templateFields = {
  template: anything('A JSON template with placeholders, or the path of a file with one.'),
  recordTemplate: anything('Like template, for a whole record with its key and headers.'),
}

const ROW_OPTION = 'An option of samsa import for reading the file.'
const dataFileFields = {
  file: text('A data file to load instead of records, relative to the file that names it.'),
  ...Object.fromEntries(
    ROW_OPTIONS.map((name) => {
      const values = OPTION_VALUES[name]
      return [name, values === undefined ? text(ROW_OPTION) : oneOf(values, ROW_OPTION)]
    }),
  ),
  startLine: either(integer(undefined, 1), text(), ROW_OPTION),
  columns: either(text(), list(text()), ROW_OPTION),
  ...templateFields,
}

const GenerateModel = object(
  {
    count: integer(
      'Number of records to generate from valueSchema, from the template or from both.',
      0,
    ),
  },
  {
    ...templateFields,
    keys: integer('Number of distinct values of keyField.', 1),
    randomSeed: integer('Selects other values.', 0),
    startTime: either(
      integer(),
      text(),
      "The time in the first record's values, or now. Default: 2026-01-01T00:00:00Z.",
    ),
  },
)

/** The structure of a JSON or YAML seed. The seed parser validates it. */
export const SeedModel = object(
  {},
  {
    topics: mapOf(
      nullable(
        object(
          {},
          {
            partitions: newPartitions,
            configs: NewConfigs,
            records: list(SeededRecord),
            keySchema: schemaBinding('key'),
            valueSchema: schemaBinding('value'),
            generate: GenerateModel,
            ...dataFileFields,
          },
        ),
      ),
      'Topics by name.',
    ),
    groups: mapOf(NewOffsets, 'Groups by id.'),
    shareGroups: mapOf(
      object({}, { configs: NewConfigs, offsets: OffsetsByTopic }),
      'Groups by id.',
    ),
    schemas: mapOf(
      object({}, { compatibility: oneOf(COMPATIBILITY_LEVELS), versions: list(SchemaSeedModel) }),
      'Schema registry subjects by name.',
    ),
  },
)
