import { ErrorCode, type ErrorName, isRetriableCode } from '../../protocol/errors.js'
import { cluster } from './errors/cluster.js'
import { groups } from './errors/groups.js'
import { records } from './errors/records.js'
import { requests } from './errors/requests.js'
import { security } from './errors/security.js'
import { topics } from './errors/topics.js'
import { transactions } from './errors/transactions.js'
import type { ErrorReference, ErrorText } from './types.js'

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
