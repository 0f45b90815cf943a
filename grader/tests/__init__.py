"""The grader's own tests. Most folders test the grader's package of the same name.

end_to_end  takes whole classes through one or more labs
support     fake judges, mock platforms and other helpers that several folders share
golden      expected outputs, and folders that earlier releases wrote
"""
