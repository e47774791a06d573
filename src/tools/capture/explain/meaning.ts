import { TransactionState } from '../../../coordinator/transaction/transaction-state.ts'
import { PatternType } from '../../../metadata/acl-index.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { apiName } from '../../../protocol/api-keys.ts'
import { errorName } from '../../../protocol/errors.ts'
import { ControlRecordType } from '../../../protocol/records/control-records.ts'
import { AclOperation, ResourceType } from '../../../security/authorizer.ts'
import { formatTimestamp } from '../annotate/timestamp.ts'

/** Maximum number of bytes shown as text. */
const MAX_TEXT = 200

type Names = ReadonlyMap<number, string>

const namesOf = (codes: Readonly<Record<string, number>>): Names =>
  new Map(Object.entries(codes).map(([name, code]) => [code, name]))

/** The lookups that a ListOffsets request selects with a negative timestamp. */
export const SPECIAL_TIMESTAMPS: Names = new Map([
  [-1, 'the latest offset'],
  [-2, 'the earliest offset'],
  [-3, 'the offset with the largest timestamp'],
  [-4, 'the earliest local offset'],
  [-5, 'the latest offset in tiered storage'],
  [-6, 'the earliest offset that is not yet in tiered storage'],
])

/** The message that contains a field. */
export interface MessageIdentity {
  /** The name of the API or the embedded structure. */
  readonly name: string
  /** Undefined for an embedded structure. */
  readonly direction?: 'request' | 'response'
}

/** Names for the values of numeric fields. */
interface NamedNumbers {
  readonly fields: RegExp
  /** Disambiguates field names that several messages use. */
  readonly messages?: RegExp
  /** Disambiguates field names that both the request and the response use. */
  readonly direction?: MessageIdentity['direction']
  readonly names: Names
}

const NUMBERS: readonly NamedNumbers[] = [
  {
    fields: /^acks$/,
    names: new Map([
      [0, 'the broker sends no response'],
      [1, 'the leader responds after appending the records'],
      [-1, 'the leader responds once all in-sync replicas have the records'],
    ]),
  },
  { fields: /^isolationLevel$/, names: namesOf({ READ_UNCOMMITTED: 0, READ_COMMITTED: 1 }) },
  {
    fields: /^timestamp$/,
    messages: /^ListOffsets/,
    direction: 'request',
    names: SPECIAL_TIMESTAMPS,
  },
  {
    fields: /^timestamp$/,
    messages: /^ListOffsets/,
    direction: 'response',
    names: new Map([[-1, 'no timestamp: no record matched, or the lookup was not by time']]),
  },
  {
    fields: /^offset$/,
    messages: /^ListOffsets/,
    direction: 'response',
    names: new Map([[-1, 'no offset: no record matched, unless there is an error']]),
  },
  { fields: /^keyType$/, names: namesOf({ GROUP: 0, TRANSACTION: 1, SHARE: 2 }) },
  { fields: /^transactionStatus$/, names: namesOf(TransactionState) },
  { fields: /^operation$/, messages: /Acl|AccessControl/, names: namesOf(AclOperation) },
  { fields: /^permissionType$/, names: namesOf({ ANY: 1, DENY: 2, ALLOW: 3 }) },
  { fields: /patternType(Filter)?$/i, names: namesOf(PatternType) },
  {
    fields: /^resourceType(Filter)?$/,
    messages: /Acl|AccessControl/,
    names: namesOf({ ANY: 1, ...ResourceType }),
  },
  { fields: /^resourceType$/, messages: /Config/, names: namesOf(ConfigResourceType) },
  {
    fields: /^configOperation$/,
    names: namesOf({ SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 }),
  },
  { fields: /^type$/, messages: /^ControlRecordTypeSchema/, names: namesOf(ControlRecordType) },
]

/** Describes a value that is not self-explanatory, such as an error code or a timestamp. */
export function meaningOf(
  message: MessageIdentity,
  field: string,
  value: unknown,
): string | undefined {
  if (Buffer.isBuffer(value)) return textOf(value)
  if (typeof value !== 'number') return undefined
  if (/errorCode$/i.test(field)) return errorName(value)
  if (/apiKey$/i.test(field)) return apiName(value)
  for (const { fields, messages, direction, names } of NUMBERS) {
    if (!fields.test(field) || messages?.test(message.name) === false) continue
    if (direction !== undefined && direction !== message.direction) continue
    const name = names.get(value)
    if (name !== undefined) return name
  }
  return /timestamp(Ms)?$/i.test(field) ? formatTimestamp(value) : undefined
}

/** Returns the bytes as a quoted string if they are readable text. */
function textOf(bytes: Buffer): string | undefined {
  if (bytes.length === 0) return undefined
  const isTruncated = bytes.length > MAX_TEXT
  const text = bytes.toString('utf8', 0, MAX_TEXT)
  // Truncation may split the last character.
  if (/(?![\n\r\t])\p{Cc}|\ufffd(?!$)/u.test(text)) return undefined
  if (!isTruncated && text.endsWith('\ufffd')) return undefined
  return isTruncated ? `${JSON.stringify(text.replace(/\ufffd$/, ''))}…` : JSON.stringify(text)
}
