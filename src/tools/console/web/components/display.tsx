import type { ComponentChildren } from 'preact'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { ApiError } from '../api.ts'
import { formatTime } from './format.ts'

/** An empty state that explains what would appear here and how to get it. */
export const EmptyState = ({
  title,
  children,
}: {
  title: string
  children?: ComponentChildren
}) => (
  <div class="empty">
    <h2>{title}</h2>
    {children}
  </div>
)

/** Shows an error's sentence. Kafka's name for the error follows it, for a web search. */
export const ErrorAlert = ({ error: { code, message, staleSinceMs } }: { error: ApiError }) => (
  <div class="problem" role="alert">
    {message} {Object.hasOwn(ErrorCode, code) && !message.includes(code) && <code>{code}</code>}
    {staleSinceMs !== undefined && (
      <Tag tone="warn">stale: last updated at {formatTime(staleSinceMs)}</Tag>
    )}
  </div>
)

/** Takes the place of a result that is still loading, or that has failed to load. */
export const Pending = ({ error }: { error?: ApiError | undefined }) =>
  error ? <ErrorAlert error={error} /> : <p class="loading">Loading…</p>

/** Shows the state of a query above a table that stays mounted: loading, failed, stale, or nothing. */
export const QueryStatus = ({ value, error }: { value: unknown; error: ApiError | undefined }) =>
  value === undefined || error ? <Pending error={error} /> : null

export type Tone = 'plain' | 'accent' | 'good' | 'warn' | 'bad'

/** A short status badge. */
export const Tag = ({ tone = 'plain', children }: { tone?: Tone; children: ComponentChildren }) => (
  <span class={`tag ${tone}`}>{children}</span>
)

/** Renders text in which backticks mark inline code. */
export const InlineMarkdown = ({ text }: { text: string }) => (
  <>{text.split('`').map((piece, i) => (i % 2 === 1 ? <code key={i}>{piece}</code> : piece))}</>
)

/** Renders name-value pairs, such as `[['Leader', 1], ['Replicas', '1, 2']]`. */
export const PropertyList = ({ of }: { of: readonly (readonly [string, ComponentChildren])[] }) => (
  <dl class="facts">
    {of.map(([name, value]) => (
      <div key={name}>
        <dt>{name}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
)
