import { MEMBER_SYMPTOMS } from './membership.ts'
import {
  commitProgress,
  explainLag,
  handleFailure,
  inspectRetried,
  readFromStart,
  resumeFetching,
} from './remedies/consumers.ts'
import type { Rule } from './rule.ts'

export const PROGRESS_RULES = {
  'consumer-loop': {
    tone: 'warn',
    title: 'Consumer receives the same record repeatedly',
    cause:
      'The consumer keeps returning to one offset without committing it. Its handler or deserializer may fail there, or it may seek back.',
    remedy: handleFailure,
    absorbs: MEMBER_SYMPTOMS,
  },
  'abandoned-batch': {
    tone: 'warn',
    title: 'Consumer exits at a batch without committing it',
    cause:
      'Several members in succession received the same records, and ended without committing them. The application may fail at a record, or exit before its commit.',
    remedy:
      'Look for the error in the log of the consumer, and handle or skip that record. Commit and close the consumer before it exits.',
    absorbs: ['disconnected-member', 'no-progress', 'no-members'],
  },
  'left-uncommitted': {
    tone: 'info',
    title: 'Consumer left with uncommitted records',
    cause:
      'It received records, and ended without committing them. It may have failed, been stopped, or needed no more records.',
    remedy: 'If it should have continued, look for an error in its log.',
    absorbs: ['no-members'],
  },
  'commit-one-short': {
    tone: 'warn',
    title: 'Committed offset is one too low',
    cause:
      'The committed offset is that of the last record, so the consumer receives that record again after each restart.',
    remedy: 'If it has processed that record, commit its offset plus 1.',
    absorbs: ['consumer-loop', ...MEMBER_SYMPTOMS],
  },
  'no-progress': {
    tone: 'info',
    title: 'Consumer exited, and records are waiting',
    cause: 'The last member disconnected without leaving its group, as after a crash or a signal.',
    remedy: 'If it should be running, look for an error in its log, and start it again.',
    absorbs: ['no-members', 'left-uncommitted'],
  },
  'growing-lag': {
    tone: 'warn',
    title: 'Lag keeps growing',
    cause: 'The group commits records more slowly than they are produced.',
    remedy: (context) => ['Make the handler faster.', explainLag(context)],
  },
  'offset-out-of-range': {
    tone: 'bad',
    title: 'Fetch offset is out of range',
    cause:
      'The offset has been deleted or is beyond the end of the log, and the consumer has not reset its position.',
    remedy: (context) => [
      `Set ${context.setting('auto.offset.reset=earliest')}.`,
      readFromStart(context),
    ],
    absorbs: ['commit-outside-log'],
  },
  'commit-outside-log': {
    tone: 'info',
    title: 'Committed offset is outside the log',
    cause:
      'A consumer cannot fetch from that offset, so `auto.offset.reset` decides where it continues.',
    remedy: (context) => [
      `To read the remaining records, set ${context.setting('auto.offset.reset=earliest')}.`,
      readFromStart(context, 'To move the offset to the start of the log'),
    ],
  },
  'offset-deleted': {
    tone: 'warn',
    title: 'Consumer skipped records after an offset reset',
    cause:
      'Its offset was out of range, and it continued after the remaining records, as with `auto.offset.reset=latest`.',
    remedy: (context) => [
      `Set ${context.setting('auto.offset.reset=earliest')}, and commit only offsets that exist.`,
      readFromStart(context),
    ],
    absorbs: ['commit-outside-log'],
  },
  'recreated-topic': {
    tone: 'bad',
    title: 'Client uses the id of a deleted topic',
    cause:
      'The topic was created again with a new id, as after `samsa up --fresh` or a reset. Some libraries, such as franz-go, never adopt it.',
    remedy: (context) => [
      'Restart the client. A consumer group skips records if it has committed an offset of the deleted topic.',
      readFromStart(context),
      'In tests, the reset `keep-topics` keeps the ids.',
    ],
    absorbs: ['commit-outside-log', ...MEMBER_SYMPTOMS],
  },
  'not-fetching': {
    tone: 'info',
    title: 'Member sends heartbeats but no fetches',
    cause:
      'It may have paused its partitions, be processing earlier records, or fail to deserialize a record in every poll.',
    remedy: resumeFetching,
  },
  'still-processing': {
    tone: 'info',
    title: 'Member is processing earlier records',
    cause: 'A consumer fetches more records when its handler has finished those that it has.',
    remedy: (context) => ['If it is too slow, make the handler faster.', explainLag(context)],
  },
  'retried-record': {
    tone: 'info',
    title: 'Consumer moved on after retrying a record',
    cause:
      'Its last attempt may have succeeded, or an error handler may have discarded the record.',
    remedy: inspectRetried,
  },
  'not-committing': {
    tone: 'info',
    title: 'Member fetches but does not commit',
    cause: 'It may commit rarely or never, or still be processing the records.',
    remedy: commitProgress,
    absorbs: ['no-committed-offset'],
  },
  'no-committed-offset': {
    tone: 'info',
    title: 'No offset is committed',
    cause: 'Without a committed offset, `auto.offset.reset` decides where a consumer starts.',
    remedy: ({ setting }) =>
      `If the consumer misses existing records, set ${setting('auto.offset.reset=earliest')}.`,
  },
  'started-at-end': {
    tone: 'info',
    title: 'Consumer started after the existing records',
    cause: 'A consumer without committed offsets starts at the end by default.',
    remedy: (context) => [
      `Set ${context.setting('auto.offset.reset=earliest')}, which applies if no offset is committed.`,
      readFromStart(context),
    ],
    absorbs: ['no-committed-offset'],
  },
  'fetch-min-bytes': {
    tone: 'info',
    title: 'Records wait for the minimum fetch size',
    cause:
      'The broker holds a Fetch response until it has the requested size, or until the maximum wait has passed.',
    remedy: ({ setting }) =>
      `If records should arrive immediately, set ${setting('fetch.min.bytes')} to 1.`,
  },
  'at-end': {
    tone: 'info',
    title: 'Consumer is at the end',
    cause: 'The partition has no later records.',
    remedy: 'Produce a record, or seek to an earlier offset.',
  },
  'committed-to-end': {
    tone: 'info',
    title: 'Group has committed the end',
    cause: 'A committed offset takes precedence over `auto.offset.reset`.',
    remedy: (context) => ['To read the records again, use a new group id.', readFromStart(context)],
  },
  'fetched-uncommitted': {
    tone: 'info',
    title: 'Fetched records are not committed',
    cause: 'The application may still be processing them, or its commit may not be due.',
    remedy: 'Wait for the next commit.',
  },
  'empty-topic': {
    tone: 'info',
    title: 'Topic is empty',
    cause: 'No record has been produced to it.',
    remedy: 'Check the topic name, and flush the producer before it exits.',
  },
  'records-deleted': {
    tone: 'info',
    title: 'All records were deleted',
    cause: 'Retention or a DeleteRecords request removed them.',
    remedy: 'Raise `retention.ms`, and specify record timestamps in milliseconds.',
  },
  'records-elsewhere': {
    tone: 'info',
    title: 'Records are in other partitions',
    cause: 'The consumer fetches only empty partitions.',
    remedy: 'Assign the other partitions, or check the members that own them.',
  },
} as const satisfies Record<string, Rule>
