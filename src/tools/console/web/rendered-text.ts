import { type ComponentChildren, options } from 'preact'
import { escapeBidiControls } from '../../../util/bidi.ts'

/**
 * Makes bidirectional control characters visible in all rendered text. Any name or record can contain them,
 * so this hooks into the renderer. Input fields, copied text and downloads keep the original characters.
 */
export function escapeRenderedText(): void {
  const next = options.vnode
  options.vnode = (vnode) => {
    const props: { children?: ComponentChildren; title?: unknown } = vnode.props
    if (vnode.type !== null) {
      if (props.children !== undefined) props.children = escaped(props.children)
      if (typeof props.title === 'string') props.title = escapeBidiControls(props.title)
    }
    next?.(vnode)
  }
}

function escaped(children: ComponentChildren): ComponentChildren {
  if (typeof children === 'string') return escapeBidiControls(children)
  return Array.isArray(children) ? children.map(escaped) : children
}
