import type { ComponentChildren } from 'preact'
import type { ApiError } from '../api.js'
import { formatTime } from './format.js'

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

export const ErrorAlert = ({ error }: { error: ApiError }) => (
  <div class="problem" role="alert">
    <code>{error.code}</code> {error.message}
    {error.staleSinceMs !== undefined && (
      <Tag tone="warn">stale: last updated at {formatTime(error.staleSinceMs)}</Tag>
    )}
  </div>
)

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
