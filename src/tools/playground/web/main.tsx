import { render } from 'preact'
import { escapeRenderedText } from '../../console/web/rendered-text.js'
import { App } from './app.js'

escapeRenderedText()
render(<App />, document.getElementById('app')!)
