import { render } from 'preact'
import { escapeRenderedText } from '../../console/web/rendered-text.ts'
import { App } from './app.tsx'

escapeRenderedText()
render(<App />, document.getElementById('app')!)
