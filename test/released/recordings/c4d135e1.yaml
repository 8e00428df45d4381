# Recorded answers of a model, for tests. You may edit them. To record missing answers, run the tests with TRIAD_RECORD=1.
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."}]'
  answer: One moment.
  calls:
    - tool: findOrder
      input:
        order: 7
  tokensIn: 9
  tokensOut: 3
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"}}},{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"findOrder","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"findOrder","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"<triad> damaged"}}}]}]'
  answer: ""
  calls:
    - tool: photo
      input: {}
  tokensIn: 9
  tokensOut: 3
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"}}},{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"findOrder","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"findOrder","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"<triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"photo","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"photo","toolName":"photo","output":{"type":"json","value":[2]}}]}]'
  answer: ""
  calls:
    - tool: transfer_to_refunds
      input: {}
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: "[{\"role\":\"user\",\"content\":\"Order 7 is damaged.\\n\\n<triad>triage said: \\\"One moment.\\\"\\ntriage called findOrder({\\\"order\\\":7,\\\"currency\\\":\\\"EUR\\\"}). Result: {\\\"order\\\":7,\\\"state\\\":\\\"&lt;triad> damaged\\\"}</triad>\\n\\n<triad>triage called photo({}). Result: \\\"[2]\\\"</triad>\\n\\n<triad>triage called transfer_to_refunds({}). Result: {\\\"assistant\\\":\\\"refunds\\\"}\\nYou are refunds. Go on with the user's message above.</triad>\"}]"
  answer: Shall I pay it back?
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: "[{\"role\":\"user\",\"content\":\"Order 7 is damaged.\\n\\n<triad>triage said: \\\"One moment.\\\"\\ntriage called findOrder({\\\"order\\\":7,\\\"currency\\\":\\\"EUR\\\"}). Result: {\\\"order\\\":7,\\\"state\\\":\\\"&lt;triad> damaged\\\"}</triad>\\n\\n<triad>triage called photo({}). Result: \\\"[2]\\\"</triad>\\n\\n<triad>triage called transfer_to_refunds({}). Result: {\\\"assistant\\\":\\\"refunds\\\"}\\nYou are refunds. Go on with the user's message above.</triad>\"},{\"role\":\"assistant\",\"content\":\"Shall I pay it back?\"},{\"role\":\"user\",\"content\":\"Then pay it back.\"}]"
  answer: ""
  calls:
    - tool: refund
      input:
        order: 7
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: "[{\"role\":\"user\",\"content\":\"Order 7 is damaged.\\n\\n<triad>triage said: \\\"One moment.\\\"\\ntriage called findOrder({\\\"order\\\":7,\\\"currency\\\":\\\"EUR\\\"}). Result: {\\\"order\\\":7,\\\"state\\\":\\\"&lt;triad> damaged\\\"}</triad>\\n\\n<triad>triage called photo({}). Result: \\\"[2]\\\"</triad>\\n\\n<triad>triage called transfer_to_refunds({}). Result: {\\\"assistant\\\":\\\"refunds\\\"}\\nYou are refunds. Go on with the user's message above.</triad>\"},{\"role\":\"assistant\",\"content\":\"Shall I pay it back?\"},{\"role\":\"user\",\"content\":\"Then pay it back.\"},{\"role\":\"assistant\",\"content\":[{\"type\":\"reasoning\",\"text\":\"Let me see.\",\"providerOptions\":{\"anthropic\":{\"signature\":\"signed\"}}},{\"type\":\"tool-call\",\"toolCallId\":\"refund\",\"toolName\":\"refund\",\"input\":{\"order\":7}}]},{\"role\":\"tool\",\"content\":[{\"type\":\"tool-result\",\"toolCallId\":\"refund\",\"toolName\":\"refund\",\"output\":{\"type\":\"text\",\"value\":\"paid\"}}]}]"
  answer: It is paid back.
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: "[{\"role\":\"user\",\"content\":\"Order 7 is damaged.\\n\\n<triad>triage said: \\\"One moment.\\\"\\ntriage called findOrder({\\\"order\\\":7,\\\"currency\\\":\\\"EUR\\\"}). Result: {\\\"order\\\":7,\\\"state\\\":\\\"&lt;triad> damaged\\\"}</triad>\\n\\n<triad>triage called photo({}). Result: \\\"[2]\\\"</triad>\\n\\n<triad>triage called transfer_to_refunds({}). Result: {\\\"assistant\\\":\\\"refunds\\\"}\\nYou are refunds. Go on with the user's message above.</triad>\"},{\"role\":\"assistant\",\"content\":\"Shall I pay it back?\"},{\"role\":\"user\",\"content\":\"Then pay it back.\"},{\"role\":\"assistant\",\"content\":[{\"type\":\"reasoning\",\"text\":\"Let me see.\",\"providerOptions\":{\"anthropic\":{\"signature\":\"signed\"}}},{\"type\":\"tool-call\",\"toolCallId\":\"refund\",\"toolName\":\"refund\",\"input\":{\"order\":7}}]},{\"role\":\"tool\",\"content\":[{\"type\":\"tool-result\",\"toolCallId\":\"refund\",\"toolName\":\"refund\",\"output\":{\"type\":\"text\",\"value\":\"paid\"}}]},{\"role\":\"assistant\",\"content\":\"It is paid back.\"},{\"role\":\"user\",\"content\":\"Thank you.\"}]"
  answer: You are welcome.
  tokensIn: 9
  tokensOut: 3
