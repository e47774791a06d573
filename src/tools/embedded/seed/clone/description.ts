// The file clone.json. It is stored data: every later release must read each version of it.

import {
  anyObject,
  flag,
  integer,
  list,
  mapOf,
  matching,
  type Of,
  object,
  oneOf,
  text,
  validate,
} from '../../../http/schema.ts'
import { COMPATIBILITY_LEVELS, SCHEMA_TYPES } from '../../../schema-registry/model.ts'

export const DESCRIPTION_FILE = 'clone.json'
export const CLONE_FORMAT = 'samsa-clone'
export const CLONE_VERSION = 2

const natural = integer(undefined, 0)

const BatchFile = object({
  name: matching(/^[\w.-]+\.log$/, 'A file in the directory of the clone.'),
  bytes: natural,
  crc32c: natural,
})
export type BatchFile = Of<typeof BatchFile>

const ClonedPartition = object({ startOffset: natural, endOffset: natural }, { file: BatchFile })
export type ClonedPartition = Of<typeof ClonedPartition>

const ClonedTopic = object(
  {
    name: text(),
    configs: mapOf(text()),
    partitions: list(ClonedPartition),
  },
  { replicationFactor: integer(undefined, 1) },
)
export type ClonedTopic = Of<typeof ClonedTopic>

const ClonedGroup = object({
  groupId: text(),
  offsets: list(object({ topic: text(), partition: natural, offset: natural, metadata: text() })),
})
export type ClonedGroup = Of<typeof ClonedGroup>

const ClonedVersion = object(
  {
    version: natural,
    id: natural,
    schemaType: oneOf(SCHEMA_TYPES),
    schema: text(),
    references: list(object({ name: text(), subject: text(), version: integer() })),
  },
  { metadata: anyObject(), ruleSet: anyObject(), deleted: flag() },
)

const CloneDescription = object({
  format: oneOf([CLONE_FORMAT]),
  version: integer(undefined, 1),
  createdAt: text(),
  topics: list(ClonedTopic),
  groups: list(ClonedGroup),
  subjects: list(
    object({
      name: text(),
      compatibility: oneOf(COMPATIBILITY_LEVELS),
      versions: list(ClonedVersion),
    }),
  ),
})
export type CloneDescription = Of<typeof CloneDescription>

/** @throws Error that names the invalid field */
export function parseDescription(content: string): CloneDescription {
  const json = JSON.parse(content)
  if (json?.format === CLONE_FORMAT && json.version > CLONE_VERSION) {
    throw new RangeError(
      `the clone has format version ${json.version}, and this release of samsa reads up to version ${CLONE_VERSION}. Upgrade samsa`,
    )
  }
  return validate(CloneDescription, json, 'the description')
}
