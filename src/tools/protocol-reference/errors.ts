import { ErrorCode, type ErrorName, isRetriableCode } from '../../protocol/errors.ts'
import { cluster } from './errors/cluster.ts'
import { groups } from './errors/groups.ts'
import { records } from './errors/records.ts'
import { requests } from './errors/requests.ts'
import { security } from './errors/security.ts'
import { topics } from './errors/topics.ts'
import { transactions } from './errors/transactions.ts'
import type { ErrorReference, ErrorText } from './types.ts'

const texts: { readonly [name in ErrorName]: ErrorText } = {
  ...requests,
  ...records,
  ...topics,
  ...groups,
  ...transactions,
  ...security,
  ...cluster,
}

/** Descriptions of every protocol error code. */
export const errorReferences = Object.fromEntries(
  Object.entries(texts).map(([name, text]) => {
    return [name, { ...text, retriable: isRetriableCode(ErrorCode[name as ErrorName]) }]
  }),
) as { readonly [name in ErrorName]: ErrorReference }
