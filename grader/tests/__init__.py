"""The grader's own tests. Most folders test the grader's package of the same name.

end_to_end  takes whole classes through one or more labs
sync        runs the sync command against a fake or a real Moodle
support     fake judges, mock platforms and other helpers that several folders share
golden      expected outputs, and folders that earlier releases wrote
"""
